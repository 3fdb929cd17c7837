runbook_test(test_lint SOURCES tree.cc statements.cc arrows_test.cc pages_test.cc codes_test.cc tree_test.cc names_test.cc structure_test.cc LINK runbook_base)
runbook_test(test_declarations SOURCES declarations_test.cc LINK runbook_modules runbook_cli dependency_luajit)

foreach(suite suite compile_jobs)
  runbook_command_test("test scripts: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()
runbook_extended_test("test scripts: scheduler" node ${CMAKE_CURRENT_SOURCE_DIR}/scheduler_test.mjs)
