runbook_library(runbook_files HOT
  SOURCES checkout.cc file_state.cc git_refs.cc input_tracker.cc read_watch.cc saved_edits.cc source_directories.cc
    tracked_files.cc used_sources.cc
  COLD_SOURCES directory_watch.cc edit_scanner.cc file_saver.cc file_version.cc
    project_paths.cc input_comparison.cc change_doubts.cc source_tracker.cc source_comparison.cc inotify.cc
    copy_retention.cc edit_restoration.cc edit_tracker.cc missing_work.cc new_paths.cc
    git_commands.cc git_work.cc missing_git_work.cc
  LINK runbook_journal)
