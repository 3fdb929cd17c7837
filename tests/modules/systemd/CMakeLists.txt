# These tests use fakes of systemctl and journalctl. real_test.mjs uses a running systemd.
runbook_test(test_modules_systemd SOURCES systemd_test.cc ../ssh/hosts.cc evidence_test.cc
          LINK runbook_base
  SAMPLED "A restart whose run is killed*")
add_dependencies(test_modules_systemd runbook)
