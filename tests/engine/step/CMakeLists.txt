runbook_test(test_step
  SOURCES step_run.cc step_run.h replay_test.cc retry_test.cc once_test.cc probe_test.cc cancel_test.cc from_record_test.cc
          fan_out_test.cc handled_test.cc value_test.cc wait_test.cc question_test.cc by_hand_test.cc rename_test.cc options_test.cc own_probe_test.cc
          moved_call_test.cc
  LINK runbook_step)
