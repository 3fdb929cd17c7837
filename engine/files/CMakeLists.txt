runbook_library(runbook_files HOT
  SOURCES file_state.cc git/checkout.cc git/git_index.cc git/git_refs.cc git/tracked_files.cc
    edits/edit_scanner.cc edits/new_paths.cc edits/saved_edits.cc
    inputs/input_tracker.cc inputs/read_watch.cc inputs/source_directories.cc inputs/source_watches.cc
    inputs/used_files.cc inputs/file_baseline.cc
  COLD_SOURCES file_archive.cc file_version.cc inotify.cc kubeconfig_watch.cc project_paths.cc git/git_problem.cc git/git_work.cc
    git/git_command_line.cc
    inputs/baseline_estimate.cc inputs/baseline_keeper.cc inputs/exempt_files.cc inputs/file_comparison.cc inputs/setup_reads.cc
    edits/copy_retention.cc edits/directory_watch.cc edits/edit_restoration.cc edits/edit_tracker.cc
    edits/file_saver.cc edits/git_commands.cc edits/missing_git_work.cc edits/missing_work.cc
  LINK runbook_journal
  PRIVATE dependency_zlib)
