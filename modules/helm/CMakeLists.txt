runbook_embed(helm_source helm_files ${CMAKE_CURRENT_SOURCE_DIR} helm.lua)
runbook_library(module_helm
  SOURCES deployed_release.cc deployment_ids.cc helm.cc change.cc chart.cc chart_inputs.cc connection.cc crds.cc dependencies.cc describe.cc diagnosis.cc diff.cc flags.cc hiding.cc history.cc hook_data.cc manifest_diff.cc preview.cc reading.cc record.cc release_changes.cc release_revisions.cc rollback.cc run.cc settle.cc uninstall.cc upgrade.cc varying_hooks.cc varying_words.cc watch.cc first_install.cc rendering.cc crd_changes.cc leftovers.cc finished_hooks.cc discarded_fields.cc dotted_keys.cc reinstall.cc replacement.cc wait_options.cc workloads.cc ${helm_source}
  LINK module_kubectl dependency_zlib)
