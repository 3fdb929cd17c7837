# The library that all test programs share, and the functions that declare them.
find_package(Catch2 REQUIRED)

set(options "")
if(RUNBOOK_SANITIZE)
  set(options -O0)
elseif(RUNBOOK_UNITY)
  set(options -O0 -g0)
endif()
runbook_profile(test tests/support/precompiled.h ${options})
target_link_libraries(profile_test INTERFACE Catch2::Catch2)
# An unexpected exception ends its test case, instead of failing one assertion.
target_compile_definitions(profile_test INTERFACE CATCH_CONFIG_FAST_COMPILE)
if(RUNBOOK_UNITY AND NOT RUNBOOK_SANITIZE)
  target_link_options(profile_test INTERFACE LINKER:--strip-debug)
endif()

include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=mold RUNBOOK_HAS_MOLD)
if(RUNBOOK_HAS_MOLD AND NOT RUNBOOK_SANITIZE)
  target_link_options(profile_test INTERFACE -fuse-ld=mold)
endif()

# runbook_test_program(<target>): compiles a target that only tests use.
function(runbook_test_program target)
  runbook_compile(${target} test)
  target_compile_definitions(${target} PRIVATE RUNBOOK_BINARY="$<TARGET_FILE:runbook>" SOURCE_FOLDER="${CMAKE_SOURCE_DIR}")
endfunction()

include(${CMAKE_CURRENT_LIST_DIR}/units.cmake)

# main.cc configures Catch2 before it includes it, so it cannot use the precompiled header.
add_library(test_main STATIC support/main.cc)
target_link_libraries(test_main PRIVATE profile_test)

add_library(test_support STATIC
  support/advice.cc support/program.cc support/terminal.cc support/tls_server.cc support/tmux.cc
  fakes/tool/fake_tool.cc modules/eth/node.cc modules/kubectl/control_plane.cc)
find_library(libssl_LIBRARY NAMES libssl.a ssl REQUIRED)
# As a target, it precedes libcrypto on the link line. GNU ld, which the sanitizer builds use, needs that order.
add_library(dependency_libssl UNKNOWN IMPORTED GLOBAL)
set_target_properties(dependency_libssl PROPERTIES IMPORTED_LOCATION ${libssl_LIBRARY} INTERFACE_LINK_LIBRARIES dependency_openssl)
# The mock Chainlink node contains support/http_server.cc.
target_link_libraries(test_support PUBLIC chainlink_stand_in runbook_io dependency_libssl util
  PRIVATE dependency_boost_process)
runbook_test_program(test_support)

set(test_home ${CMAKE_CURRENT_BINARY_DIR}/home)
execute_process(COMMAND sh ${CMAKE_CURRENT_LIST_DIR}/make_home.sh ${test_home} COMMAND_ERROR_IS_FATAL ANY)
configure_file(${CMAKE_CURRENT_LIST_DIR}/environment.cmake.in environment.cmake @ONLY)
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/environment.cmake)

# runbook_test(<name> SOURCES … LINK … [SAMPLED <filter> …])
# The cases that match a SAMPLED filter use share.h. They try a sample of their repetitions by default, and all in `crash_points`.
function(runbook_test name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK;SAMPLED" ${ARGN})
  add_executable(${name})
  target_link_libraries(${name} PRIVATE test_main ${ARG_LINK} test_support)
  if(RUNBOOK_UNITY)
    runbook_add_to_test_unit(${name} "${ARG_SOURCES}" "${ARG_LINK}")
  else()
    target_sources(${name} PRIVATE ${ARG_SOURCES})
    target_compile_definitions(${name} PRIVATE TEST_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}")
    runbook_test_program(${name})
  endif()
  set_property(GLOBAL APPEND_STRING PROPERTY RUNBOOK_TEST_PROGRAMS
    "register_program([=[${CMAKE_CURRENT_BINARY_DIR}]=] ${name} [=[${ARG_SAMPLED}]=])\n")
endfunction()
