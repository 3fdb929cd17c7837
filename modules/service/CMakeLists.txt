runbook_embed(service_source service_files ${CMAKE_CURRENT_SOURCE_DIR} service.lua)
runbook_library(module_service SOURCES owner.cc port.cc preview.cc ready.cc service.cc spec.cc ${service_source}
                LINK runbook_service)
