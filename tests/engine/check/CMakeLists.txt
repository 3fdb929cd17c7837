runbook_test(test_check
  SOURCES mistakes_test.cc right_recipes_test.cc output_test.cc
  LINK runbook_io dependency_boost)
add_dependencies(test_check runbook)
add_test(NAME "check: misspellings of recipes are found"
  COMMAND luajit ${CMAKE_CURRENT_SOURCE_DIR}/misspellings.lua $<TARGET_FILE:runbook> 18 WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
add_test(NAME "check: called recipes" COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/called_recipes_test.mjs)
set_tests_properties("check: called recipes" PROPERTIES TIMEOUT 300 ENVIRONMENT "RUNBOOK_BINARY=$<TARGET_FILE:runbook>")
