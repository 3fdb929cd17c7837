runbook_library(runbook_files HOT
  SOURCES file_state.cc git_refs.cc input_tracker.cc read_watch.cc saved_edits.cc
  COLD_SOURCES directory_watch.cc edit_scanner.cc file_saver.cc file_version.cc tracked_files.cc
    project_paths.cc input_comparison.cc change_doubts.cc checkout.cc used_sources.cc source_tracker.cc source_comparison.cc
    inotify.cc source_directories.cc
    copy_retention.cc edit_restoration.cc edit_tracker.cc missing_work.cc new_paths.cc
    git_commands.cc git_work.cc missing_git_work.cc
  LINK runbook_journal)
