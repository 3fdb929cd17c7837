runbook_library(runbook_files HOT
  SOURCES file_state.cc input_tracker.cc saved_edits.cc
  COLD_SOURCES directory_watch.cc edit_scanner.cc file_saver.cc file_version.cc tracked_files.cc
    argument_files.cc input_changes.cc
    copy_retention.cc edit_restoration.cc edit_tracker.cc git_refs.cc missing_work.cc new_paths.cc
  LINK runbook_journal)
