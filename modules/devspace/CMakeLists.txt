runbook_embed(devspace_source devspace_files ${CMAKE_CURRENT_SOURCE_DIR} devspace.lua)
runbook_library(module_devspace
  SOURCES devspace.cc commands.cc config.cc deploy.cc diagnosis.cc kubeconfig.cc output.cc project.cc purge.cc reading.cc releases.cc purge_report.cc ${devspace_source}
  LINK module_helm)
