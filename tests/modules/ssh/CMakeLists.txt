# The cases tagged [.ssh] need the server that tests/real/setup.sh unpacks: the second tier.
runbook_test(test_modules_ssh SOURCES ssh_test.cc cut_off_test.cc hosts.cc
          recovery_test.cc files_test.cc login_test.cc channel_test.cc
          LINK runbook_base
  SAMPLED "A file is written and copied whole*")
add_dependencies(test_modules_ssh runbook)
