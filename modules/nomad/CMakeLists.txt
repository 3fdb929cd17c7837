runbook_embed(nomad_source nomad_files ${CMAKE_CURRENT_SOURCE_DIR} nomad.lua)
runbook_library(module_nomad
  SOURCES deployed_job.cc deployment_ids.cc nomad.cc agent.cc batch_rerun.cc change.cc diagnosis.cc fields.cc group_comparison.cc included_files.cc job_file.cc job_versions.cc look.cc plan.cc plan_verdict.cc preview.cc program.cc promote.cc reasons.cc request.cc requested_change.cc revert.cc rollout.cc run_job.cc shown_job.cc stop_job.cc verdict.cc unlisted_changes.cc variables.cc ${nomad_source}
  LINK module_tool)
