# Tests of the HTTP and JSON-RPC clients against servers on loopback. libssl serves TLS here; the engine itself
# never links it. An imported target, so that it comes before the libcrypto it needs on the linker's line.
find_library(libssl_LIBRARY NAMES libssl.a ssl REQUIRED)
add_library(test_libssl UNKNOWN IMPORTED GLOBAL)
set_target_properties(test_libssl PROPERTIES
  IMPORTED_LOCATION ${libssl_LIBRARY} INTERFACE_LINK_LIBRARIES dependency_openssl)
runbook_test(test_io_http
  SOURCES ../../../support/http_server.cc ../../../support/tls_server.cc url_test.cc http_test.cc http_failure_test.cc http_redirect_test.cc
          http_tls_test.cc jsonrpc_test.cc
  LINK runbook_io runbook_base dependency_boost test_libssl)
