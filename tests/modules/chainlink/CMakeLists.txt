runbook_test(test_modules_chainlink
  SOURCES hostile_test.cc job_change_test.cc kill_test.cc login_test.cc reading_test.cc recipe_test.cc transfer_test.cc
  LINK module_chainlink chainlink_stand_in runbook_service
  SAMPLED "Killed before or after any event*")
add_dependencies(test_modules_chainlink crash_program runbook)
target_compile_definitions(test_modules_chainlink PRIVATE CRASH_PROGRAM="$<TARGET_FILE:crash_program>")
