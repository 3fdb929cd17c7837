runbook_test(test_testing SOURCES answers_test.cc test_command_test.cc crash_test.cc second_run_test.cc passing_clock_test.cc verdicts_test.cc mocks_test.cc LINK runbook_io)
add_dependencies(test_testing runbook)
