add_executable(service_program service_program.cc)
target_link_libraries(service_program PRIVATE runbook_service)
runbook_test_program(service_program)

runbook_test(test_service SOURCES test_services.cc test_supervisor.cc LINK runbook_service)
add_dependencies(test_service service_program)
target_compile_definitions(test_service PRIVATE SERVICE_PROGRAM="$<TARGET_FILE:service_program>")
