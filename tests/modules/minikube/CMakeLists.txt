runbook_test(test_modules_minikube SOURCES minikube_test.cc ../../support/program.cc LINK runbook_base)
add_dependencies(test_modules_minikube runbook)
