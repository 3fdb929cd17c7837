# One executable with a table of benches; not run by ctest, judged by the second tier. Figures stand beside a bare
# limit measured in the same run: absolute numbers of a shared machine say little.
add_executable(runbook_bench EXCLUDE_FROM_ALL main.cc measure.cc bare_sqlite.cc program.cc programs_bench.cc steps_bench.cc logs_bench.cc
                             processes_bench.cc http_bench.cc screen_bench.cc signatures_bench.cc abi_bench.cc rpc_server.cc
                             chains_bench.cc ssh_bench.cc)
target_link_libraries(runbook_bench PRIVATE runbook_modules runbook_runner test_support dependency_curl
                      dependency_sqlite dependency_secp256k1 util ${CMAKE_DL_LIBS})
target_compile_definitions(runbook_bench PRIVATE
  RUNBOOK_BINARY="$<TARGET_FILE:runbook>" SOURCE_FOLDER="${CMAKE_SOURCE_DIR}")
add_dependencies(runbook_bench runbook)
runbook_compile(runbook_bench hot)
runbook_link_hot_first(runbook_bench)
