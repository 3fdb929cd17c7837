runbook_library(runbook_module HOT SOURCES command_options.cc decoded_output.cc module.cc module_list.cc LINK runbook_base)
