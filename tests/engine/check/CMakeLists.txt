runbook_test(test_check
  SOURCES mistakes_test.cc right_recipes_test.cc output_test.cc
  LINK runbook_io dependency_boost)
add_dependencies(test_check runbook)
