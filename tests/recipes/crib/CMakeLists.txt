# Recipes of CRIB as an operator types them, on a real chain and cluster: the second tier. Their other tests stand
# beside them (tests/support/tiers.txt).
runbook_test(test_crib
  SOURCES crib_real_test.cc crib_dons.cc crib_cluster.cc
          ../../modules/eth/fault_proxy.cc ../../modules/eth/chain_project.cc
  LINK chainlink_stand_in module_eth dependency_boost)
add_dependencies(test_crib crash_program runbook)
target_compile_definitions(test_crib PRIVATE CRASH_PROGRAM="$<TARGET_FILE:crash_program>")
