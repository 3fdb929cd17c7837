runbook_library(module_http SOURCES http.cc description.cc exchange.cc request.cc LINK runbook_io)
