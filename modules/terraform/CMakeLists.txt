runbook_embed(terraform_source terraform_files ${CMAKE_CURRENT_SOURCE_DIR} terraform.lua)
runbook_library(module_terraform
  SOURCES terraform.cc apply.cc approval.cc diagnosis.cc doubt.cc lock.cc plan.cc plan_changes.cc progress.cc read.cc run.cc saved_plan.cc unsaved_state.cc variables.cc workspace.cc ${terraform_source}
          backend_switch.cc apply_intent.cc apply_probe.cc known_state.cc state_file.cc configuration.cc hints.cc init.cc lineage.cc plan_variables.cc preview.cc sandbox.cc state.cc warnings.cc
  LINK module_tool)
