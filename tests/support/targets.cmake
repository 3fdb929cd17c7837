# The library that all test programs share, and the functions that declare them.
find_package(Catch2 REQUIRED)
include(Catch)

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
# The mock Chainlink node contains support/http_server.cc.
target_link_libraries(test_support PUBLIC chainlink_stand_in runbook_io ${libssl_LIBRARY} dependency_openssl util
  PRIVATE dependency_boost_process)
runbook_test_program(test_support)

set(test_home ${CMAKE_CURRENT_BINARY_DIR}/home)
execute_process(COMMAND sh ${CMAKE_CURRENT_LIST_DIR}/make_home.sh ${test_home} COMMAND_ERROR_IS_FATAL ANY)
configure_file(${CMAKE_CURRENT_LIST_DIR}/environment.cmake.in environment.cmake @ONLY)
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/environment.cmake)

# In seconds. Only a test that hangs reaches this limit, even on a slow machine or with sanitizers.
set(test_timeout 1200)

# The command `runbook test --crash`, with RUNBOOK_SEED as the seed of its crash points.
set(crash_command sh -c [[exec "$0" test --crash --seed "${RUNBOOK_SEED:-1}" "$@"]] $<TARGET_FILE:runbook>)

# runbook_command_test(<name> <command> <argument> … [<option of add_test> …])
function(runbook_command_test name)
  add_test(NAME "${name}" COMMAND ${ARGN})
  set_tests_properties("${name}" PROPERTIES TIMEOUT ${test_timeout})
endfunction()

# runbook_slow_test(<name> <command> <argument> …): an integration test, for `ctest -C slow -L slow`.
function(runbook_slow_test name)
  runbook_command_test("slow: ${name}" ${ARGN} CONFIGURATIONS slow WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties("slow: ${name}" PROPERTIES LABELS slow)
endfunction()

# runbook_extended_test(<name> <command> <argument> …): an integration test, for `ctest -C slow -L extended`.
function(runbook_extended_test name)
  runbook_slow_test("${name}" ${ARGN})
  set_tests_properties("slow: ${name}" PROPERTIES LABELS extended)
endfunction()

# runbook_sampled_test(<name> <command> <argument> …): a test that uses share.mjs. It runs a sample of its cases by default,
# and all as an extended test.
function(runbook_sampled_test name)
  runbook_command_test("${name}" ${ARGN})
  set_tests_properties("${name}" PROPERTIES ENVIRONMENT RUNBOOK_SHARE=20)
  runbook_extended_test("${name}" ${ARGN})
endfunction()

# runbook_test(<name> SOURCES … LINK … [SAMPLED <filter> …])
# The cases that match a SAMPLED filter use share.h. They try a sample of their repetitions by default, and all as a slow test.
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
  set(properties TIMEOUT ${test_timeout})
  if(ARG_SAMPLED)
    list(APPEND properties ENVIRONMENT RUNBOOK_SHARE=20)
  endif()
  catch_discover_tests(${name} TEST_PREFIX "${name}: " PROPERTIES ${properties})
  foreach(filter ${ARG_SAMPLED})
    string(REGEX REPLACE "[][#*]" "" title "${filter}")
    runbook_slow_test("${name}: ${title}" ${name} --filenames-as-tags "${filter}")
  endforeach()
endfunction()
