# systemd-analyze is real; systemctl and journalctl are stand-ins, since no systemd runs here.
runbook_test(test_modules_systemd SOURCES systemd_test.cc ../ssh/hosts.cc evidence_test.cc
          LINK runbook_base
  SAMPLED "A restart whose run is killed*")
add_dependencies(test_modules_systemd runbook)
