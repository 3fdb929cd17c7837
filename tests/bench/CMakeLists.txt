# One executable with a table of benches; not run by ctest, judged by the second tier. Figures stand beside a bare
# limit measured in the same run: absolute numbers of a shared machine say little.
add_executable(runbook_bench main.cc measure.cc bare_sqlite.cc program.cc programs_bench.cc steps_bench.cc logs_bench.cc
                             processes_bench.cc http_bench.cc screen_bench.cc signatures_bench.cc abi_bench.cc rpc_server.cc
                             chains_bench.cc ../modules/eth/node.cc ../support/program.cc ../support/http_server.cc ssh_bench.cc)
target_link_libraries(runbook_bench PRIVATE module_eth module_fs runbook_runner runbook_io runbook_base dependency_boost dependency_curl
                      dependency_sqlite dependency_secp256k1 util ${CMAKE_DL_LIBS})
target_include_directories(runbook_bench PRIVATE ${CMAKE_SOURCE_DIR})
target_compile_definitions(runbook_bench PRIVATE
  RUNBOOK_BINARY="$<TARGET_FILE:runbook>" SOURCE_FOLDER="${CMAKE_SOURCE_DIR}")
add_dependencies(runbook_bench runbook)
runbook_warnings(runbook_bench)
