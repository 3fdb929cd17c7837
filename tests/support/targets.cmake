# The library that all test programs share, and the functions that declare them.
find_package(Catch2 REQUIRED)
include(Catch)

# Tests reuse the names of their local functions, so larger batches do not compile.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 8)

set(options "")
if(RUNBOOK_SANITIZE)
  set(options -O0)
elseif(RUNBOOK_UNITY)
  set(options -O0 -g0)
endif()
runbook_profile(test tests/support/precompiled.h ${options})
target_link_libraries(profile_test INTERFACE Catch2::Catch2)

include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=mold RUNBOOK_HAS_MOLD)
if(RUNBOOK_HAS_MOLD AND NOT RUNBOOK_SANITIZE)
  target_link_options(profile_test INTERFACE -fuse-ld=mold)
endif()

# runbook_test_program(<target>): compiles a target that only tests use.
function(runbook_test_program target)
  runbook_compile(${target} test)
  target_compile_definitions(${target} PRIVATE
    RUNBOOK_BINARY="$<TARGET_FILE:runbook>" SOURCE_FOLDER="${CMAKE_SOURCE_DIR}" TEST_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}")
endfunction()

# main.cc configures Catch2 before it includes it, so it cannot use the precompiled header.
add_library(test_main STATIC support/main.cc)
target_link_libraries(test_main PRIVATE profile_test)

# Each file is compiled on its own, so a program links only the parts that it uses.
add_library(test_support STATIC
  support/advice.cc support/http_server.cc support/program.cc support/terminal.cc support/tls_server.cc support/tmux.cc
  fakes/tool/fake_tool.cc modules/eth/node.cc modules/kubectl/control_plane.cc)
set_target_properties(test_support PROPERTIES UNITY_BUILD OFF)
find_library(libssl_LIBRARY NAMES libssl.a ssl REQUIRED)
target_link_libraries(test_support PUBLIC runbook_io ${libssl_LIBRARY} dependency_openssl util PRIVATE dependency_boost_process)
runbook_test_program(test_support)

# runbook_test(<name> SOURCES … LINK …)
function(runbook_test name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE test_main ${ARG_LINK} test_support)
  runbook_test_program(${name})
  catch_discover_tests(${name} TEST_PREFIX "${name}: " PROPERTIES TIMEOUT 300)
endfunction()
