foreach(suite git_scans unmodified_files)
  runbook_extended_test("files: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()
