runbook_test(test_base
  SOURCES bigint_test.cc clock_test.cc command_text_test.cc duration_test.cc error_test.cc file_test.cc file_lock_test.cc hash_test.cc id_test.cc identity_test.cc
          json_test.cc path_test.cc pattern_set_test.cc redactor_test.cc secret_test.cc state_keys_test.cc text_file_test.cc csv_test.cc utf8_test.cc version_range_test.cc yaml_test.cc
          many_secrets_test.cc secret_escapes_test.cc
  LINK runbook_base)
