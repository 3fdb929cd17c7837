runbook_test(test_io_http
  SOURCES url_test.cc http_test.cc http_failure_test.cc http_redirect_test.cc
          http_tls_test.cc jsonrpc_test.cc
  LINK runbook_io runbook_base dependency_boost)
