runbook_test(test_modules_git SOURCES git_test.cc
  clone_test.cc remote_test.cc
  LINK runbook_io dependency_boost)
add_dependencies(test_modules_git runbook)
