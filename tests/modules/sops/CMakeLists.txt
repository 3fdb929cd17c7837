# The cases tagged [.sops] need what tests/real/setup.sh installs: the second tier.
runbook_test(test_modules_sops SOURCES sops_test.cc LINK runbook_io dependency_boost)
add_dependencies(test_modules_sops runbook)
