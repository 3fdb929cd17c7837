# Also used by other folders' tests: the VFS that stands for power loss.
runbook_library(store_testing SOURCES forgetful_vfs.cc LINK runbook_store)
target_link_libraries(store_testing PUBLIC dependency_sqlite)

runbook_test(test_store
  SOURCES store_contract.cc sqlite_store_test.cc power_loss_test.cc pruner_test.cc
  LINK store_testing)
