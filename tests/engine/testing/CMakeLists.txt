runbook_test(test_testing SOURCES answers_test.cc test_command_test.cc crash_test.cc second_run_test.cc passing_clock_test.cc verdicts_test.cc mocks_test.cc LINK runbook_io)
add_dependencies(test_testing runbook)
runbook_command_test("testing: conflicts" node ${CMAKE_CURRENT_SOURCE_DIR}/conflicts_test.mjs)

# All tests of recipes run as they stand (tests/CMakeLists.txt); these also with kills at a few places.
runbook_command_test("examples: killed and resumed" ${crash_command} --cuts 1 examples/all_test.lua
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
runbook_extended_test("examples: killed and resumed" ${crash_command} --cuts 3 examples/all_test.lua)
# Everywhere, also while it stops its chain.
runbook_extended_test("examples: accounts filled up, killed anywhere" ${crash_command} --cuts all --filter 19_top_up examples/all_test.lua)
runbook_command_test("test: interrupted" node ${CMAKE_CURRENT_SOURCE_DIR}/interrupt_test.mjs)
runbook_command_test("test: directories" node ${CMAKE_CURRENT_SOURCE_DIR}/directories_test.mjs)
