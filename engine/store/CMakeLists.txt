runbook_library(runbook_sqlite HOT
  SOURCES sqlite.cc sqlite_version.cc sqlite_migration.cc sqlite_schema.cc lock_holder.cc
  LINK runbook_base)
target_link_libraries(runbook_sqlite PRIVATE dependency_sqlite)

add_executable(write_empty_database write_empty_database.cc)
target_link_libraries(write_empty_database PRIVATE runbook_sqlite)
runbook_compile(write_empty_database cold)
set(empty ${CMAKE_CURRENT_BINARY_DIR}/empty.db)
add_custom_command(OUTPUT ${empty} COMMAND write_empty_database ${empty} DEPENDS write_empty_database VERBATIM)
runbook_embed(new_store_source new_store_files ${CMAKE_CURRENT_BINARY_DIR} ${empty})

runbook_library(runbook_store HOT
  SOURCES store.cc sqlite_shared.cc sqlite_store.cc sqlite_pruner.cc store_files.cc memory_store.cc
    ${new_store_source}
  LINK runbook_sqlite)
