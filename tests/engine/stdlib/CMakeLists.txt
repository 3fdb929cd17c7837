runbook_test(test_stand_ins
  SOURCES stand_ins_test.cc cluster_test.cc
  LINK module_kubectl runbook_service chainlink_stand_in dependency_boost)
add_dependencies(test_stand_ins runbook)
