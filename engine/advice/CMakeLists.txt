runbook_library(runbook_advice
  SOURCES after_failure.cc conflict_answers.cc decision_commands.cc earlier_work.cc input_answers.cc next_commands.cc
    outdated_work.cc repeating_commands.cc suggested_commands.cc titled_text.cc
  LINK runbook_journal)
