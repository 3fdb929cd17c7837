# With RUNBOOK_TEST_VAULT=real the same cases act on what tests/real/setup.sh builds: the second tier.
runbook_test(test_modules_vault
  SOURCES vault_test.cc stand_in.cc
  LINK runbook_io dependency_boost)
add_dependencies(test_modules_vault runbook)
