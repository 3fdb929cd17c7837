runbook_library(runbook_module HOT SOURCES command_options.cc decoded_output.cc module.cc module_list.cc
  COLD_SOURCES env_file.cc LINK runbook_base)
