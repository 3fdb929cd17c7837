foreach(suite stops failed_command edition crontab skipped_check advice)
  runbook_command_test("stops: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()
runbook_sampled_test("stops: first suggestion" node ${CMAKE_CURRENT_SOURCE_DIR}/first_suggestion_test.mjs)
