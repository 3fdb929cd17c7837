# The cases tagged [.terraform] run the real programs that tests/real/setup.sh builds: the second tier.
runbook_test(test_modules_terraform
  SOURCES words_test.cc calls_test.cc recipe_test.cc real_test.cc real_state_test.cc
          configuration_test.cc real_variables_test.cc real_results_test.cc
  LINK module_terraform runbook_service dependency_boost)
add_dependencies(test_modules_terraform runbook)
