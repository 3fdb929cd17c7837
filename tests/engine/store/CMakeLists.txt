# Also used by other folders' tests: the VFS that simulates power loss, and the scratch PostgreSQL database.
runbook_library(store_testing SOURCES forgetful_vfs.cc test_database.cc LINK runbook_store)
target_link_libraries(store_testing PUBLIC dependency_sqlite)

runbook_test(test_store
  SOURCES store_contract.cc lease_contract.cc sqlite_store_test.cc power_loss_test.cc pruner_test.cc run_selection_test.cc
    sqlite_format_test.cc postgres/ownership_test.cc postgres/contents_test.cc
  LINK store_testing)
