runbook_test(test_lua
  SOURCES test_sandbox.cc test_values.cc test_bigint.cc test_lazy.cc test_errors.cc test_limits.cc test_source.cc test_loader.cc
          ../module/test_module_list.cc
  LINK runbook_lua)
