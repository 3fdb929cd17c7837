runbook_library(runbook_module SOURCES command_options.cc module.cc module_list.cc LINK runbook_base)
