runbook_test(test_modules_aws SOURCES aws_test.cc errors_test.cc secrets_test.cc LINK runbook_base
  SAMPLED "What was cut off is made once*" "What is there is not made again*" "The examples of aws*")
add_dependencies(test_modules_aws runbook)
