# Tools that answer as recorded, and the real engine killed while they work. The cases tagged [.kubernetes] need what
# tests/real/setup.sh builds: the second tier.
runbook_test(test_modules_devspace
  SOURCES deploy_test.cc diagnosis_test.cc kill_test.cc output_test.cc primitives_test.cc real_releases_test.cc purge_test.cc
  LINK module_devspace runbook_service dependency_boost
  SAMPLED "Killed before or after any event*")
add_dependencies(test_modules_devspace crash_program runbook)
target_compile_definitions(test_modules_devspace PRIVATE CRASH_PROGRAM="$<TARGET_FILE:crash_program>")
