# The cases tagged [.nix] need the nix that tests/real/setup.sh unpacks: the second tier.
runbook_test(test_modules_nix SOURCES nix_test.cc LINK runbook_base)
add_dependencies(test_modules_nix runbook)
