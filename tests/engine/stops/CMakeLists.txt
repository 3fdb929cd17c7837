foreach(suite stops failed_command edition crontab)
  runbook_command_test("stops: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()
