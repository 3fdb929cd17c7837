runbook_library(runbook_testing
  SOURCES answered_primitives.cc left_services.cc link.cc running_tests.cc tested_run.cc test_module.cc
    call_message.cc mock_server.cc served_mocks.cc
  LINK runbook_runner runbook_view runbook_plan)
