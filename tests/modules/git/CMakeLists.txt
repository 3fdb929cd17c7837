runbook_test(test_modules_git SOURCES git_test.cc
  clone_test.cc remote_test.cc
  LINK runbook_io dependency_boost
  SAMPLED "A release that is killed*")
add_dependencies(test_modules_git runbook)
