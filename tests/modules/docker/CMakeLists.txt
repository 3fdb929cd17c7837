# The cases tagged [.docker] need what tests/real/setup.sh unpacks: the second tier.
runbook_test(test_modules_docker SOURCES recorded_test.cc docker_test.cc compose_test.cc
          daemon.cc
          interruption_test.cc recovery_test.cc
  LINK runbook_io dependency_boost)
add_dependencies(test_modules_docker runbook)
