runbook_library(module_template SOURCES template.cc mustache.cc LINK module_fs)
target_link_libraries(module_template PRIVATE dependency_mustache)
