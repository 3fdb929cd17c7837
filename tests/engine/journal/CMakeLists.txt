runbook_test(test_journal
  SOURCES event_test.cc journal_test.cc effects_test.cc load_test.cc handled_failures_test.cc run_state_test.cc next_action_test.cc rewind_test.cc question_test.cc undo_test.cc call_marked_test.cc
          step_list_test.cc slow_commit_test.cc
  LINK runbook_journal store_testing)
