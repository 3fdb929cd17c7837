runbook_test(test_lua
  SOURCES test_sandbox.cc test_values.cc test_bigint.cc test_lazy.cc test_errors.cc test_limits.cc test_source.cc test_loader.cc
          test_module_list.cc
  LINK runbook_lua)
runbook_command_test("lua: tables in print and log" node ${CMAKE_CURRENT_SOURCE_DIR}/shown_value_test.mjs)
runbook_extended_test("lua: probed results" node ${CMAKE_CURRENT_SOURCE_DIR}/probed_result_test.mjs)
