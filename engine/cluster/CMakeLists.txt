file(GLOB_RECURSE launchers CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/stdlib/cluster/*.lua)
runbook_embed(launcher_source launcher_files ${CMAKE_SOURCE_DIR}/stdlib ${launchers})
runbook_library(runbook_cluster
  SOURCES check_job.cc expired_run.cc file_download.cc file_selection.cc implicit_files.cc missing_inputs.cc
          follower.cc job.cc job_request.cc job_supervisor.cc job_webhooks.cc launcher.cc lost_jobs.cc run_draft.cc
          schedule.cc schedule_history.cc schedule_inputs.cc schedule_list.cc schedule_tick.cc
          session_messages.cc submission_record.cc submit.cc submitted_files.cc volumes.cc workspace.cc ${launcher_source}
  LINK runbook_runner runbook_view
  DEFINE RUNBOOK_VERSION="${PROJECT_VERSION}")
