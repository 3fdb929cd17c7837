runbook_test(test_cluster SOURCES files_test.cc submission_test.cc LINK runbook_cluster)
