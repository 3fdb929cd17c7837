# A runbook that kills itself at a chosen event; it also knows the hidden commands that children need.
add_executable(crash_program main.cc)
target_link_libraries(crash_program PRIVATE runbook_runner runbook_modules)
runbook_test_program(crash_program)
runbook_link_hot_first(crash_program)

runbook_test(test_crash
  SOURCES power.cc world.cc lost_host.cc rehearsal.cc run_ending.cc recipes.cc matrix_test.cc ending_test.cc steered_test.cc store_failure_test.cc kill_test.cc killed_steering_test.cc outlived_test.cc
  LINK runbook_runner runbook_modules store_testing
  SAMPLED "[#matrix_test]" "[#ending_test]" "[#steered_test]" "[#store_failure_test]" "killed at any event*")
add_dependencies(test_crash crash_program runbook)
target_compile_definitions(test_crash PRIVATE CRASH_PROGRAM="$<TARGET_FILE:crash_program>")
# The matrix runs thousands of sessions in this process.
runbook_link_hot_first(test_crash)
