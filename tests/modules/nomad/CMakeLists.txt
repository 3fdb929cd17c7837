# With RUNBOOK_TEST_NOMAD=real the same cases act on what tests/real/setup.sh builds: the second tier.
# RUNBOOK_TEST_NOMAD_PROGRAM=nomad-1.6 selects the oldest supported version for the agent.
runbook_test(test_modules_nomad
  SOURCES answers_test.cc cluster.cc kill_test.cc real_test.cc recipe_test.cc recorded.cc request_target.cc secured_test.cc stand_in.cc changes_test.cc mock_plan.cc variables_test.cc
  LINK module_nomad runbook_service dependency_boost
  SAMPLED "*a job is changed once")
add_dependencies(test_modules_nomad runbook)
