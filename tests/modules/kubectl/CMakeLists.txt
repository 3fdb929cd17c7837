# The cases tagged [.kubernetes] need what tests/real/setup.sh builds: the second tier.
runbook_test(test_modules_kubectl
  SOURCES change_test.cc cluster_test.cc container_test.cc diagnosis_test.cc manifests_test.cc pod_problem_test.cc reading_test.cc recipe_test.cc resume_test.cc rollout_test.cc wait_test.cc workload_test.cc control_plane_test.cc real_pods_test.cc real_test.cc masking_test.cc
          input_state_test.cc
  LINK module_kubectl runbook_service dependency_boost)
add_dependencies(test_modules_kubectl runbook)
