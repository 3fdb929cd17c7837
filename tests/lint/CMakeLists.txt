runbook_test(test_lint SOURCES tree.cc statements.cc advice_test.cc arrows_test.cc includes_test.cc pages_test.cc codes_test.cc tree_test.cc names_test.cc structure_test.cc LINK runbook_base)
runbook_test(test_declarations SOURCES declarations_test.cc LINK runbook_modules runbook_cli dependency_luajit)
