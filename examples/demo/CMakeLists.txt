# The mock Chainlink node: a library for the tests, and a program for `runbook demo crib`.
runbook_library(chainlink_stand_in
  SOURCES chainlink/stand_in.cc chainlink/node_api.cc chainlink/node_consensus.cc chainlink/node_jobs.cc chainlink/node_keys.cc
          chainlink/node_lists.cc chainlink/node_state.cc chainlink/node_transfers.cc
          ${CMAKE_SOURCE_DIR}/tests/support/http_server.cc
  LINK runbook_io dependency_boost
  PRIVATE dependency_toml)

add_executable(mock-chainlink-node chainlink/stand_in_main.cc)
target_link_libraries(mock-chainlink-node PRIVATE chainlink_stand_in)
runbook_compile(mock-chainlink-node cold)
if(NOT RUNBOOK_SANITIZE)
  target_link_options(mock-chainlink-node PRIVATE -static-libstdc++ LINKER:--gc-sections)
endif()
add_dependencies(runbook mock-chainlink-node)

# A runbook that is not installed finds the mock and the checkout through these two files next to it.
set_target_properties(mock-chainlink-node PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
file(WRITE ${CMAKE_BINARY_DIR}/source-directory ${CMAKE_SOURCE_DIR})
