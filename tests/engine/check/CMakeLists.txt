runbook_test(test_check
  SOURCES mistakes_test.cc right_recipes_test.cc output_test.cc
  LINK runbook_io dependency_boost)
add_dependencies(test_check runbook)
runbook_extended_test("check: misspellings of recipes are found"
  luajit ${CMAKE_CURRENT_SOURCE_DIR}/misspellings.lua $<TARGET_FILE:runbook> 18)
runbook_command_test("check: called recipes" node ${CMAKE_CURRENT_SOURCE_DIR}/called_recipes_test.mjs)
runbook_command_test("check: resumed steps" node ${CMAKE_CURRENT_SOURCE_DIR}/replay_test.mjs)
runbook_command_test("check: string results" node ${CMAKE_CURRENT_SOURCE_DIR}/string_results_test.mjs)
runbook_command_test("check: shell scripts" node ${CMAKE_CURRENT_SOURCE_DIR}/shell_scripts_test.mjs)
runbook_command_test("check: Lua habits" node ${CMAKE_CURRENT_SOURCE_DIR}/lua_habits_test.mjs)
runbook_extended_test("check: before a run" node ${CMAKE_CURRENT_SOURCE_DIR}/before_run_test.mjs)
