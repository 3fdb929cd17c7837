foreach(suite repeated_writes concurrent_writes)
  runbook_command_test("fs: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()
