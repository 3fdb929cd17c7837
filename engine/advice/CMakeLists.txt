runbook_library(runbook_advice
  SOURCES after_failure.cc changed_files.cc conflict_answers.cc decision_commands.cc input_answers.cc kept_options.cc loop_commands.cc
    missing_file.cc missing_result.cc next_commands.cc repeating_commands.cc state_option.cc suggested_commands.cc ways_back.cc
  LINK runbook_journal)
