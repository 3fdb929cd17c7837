cmake_minimum_required(VERSION 3.22)
# Lines and functions for a backtrace; -g would add variables and a quarter to the time of a build.
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1 -DNDEBUG" CACHE STRING "of a RelWithDebInfo build")
project(runbook VERSION 0.8.0 LANGUAGES CXX)

# One configuration, no feature switches: every build of a version has the same features.
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "build type" FORCE)
endif()
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# Compute the same results as on x86-64. By default arm64 has an unsigned char, and rounds a * b + c only once.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  add_compile_options(-fsigned-char -ffp-contract=off)
endif()

option(RUNBOOK_WERROR "treat warnings in our own code as errors (for development and CI)" OFF)
option(RUNBOOK_UNITY "compile the files of a library together, with precompiled headers: faster from scratch" OFF)
if(RUNBOOK_UNITY)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
endif()
set(RUNBOOK_EDITING "" CACHE STRING "sources that a unity build compiles separately, relative to the checkout")
set(RUNBOOK_SANITIZE "" CACHE STRING "sanitizers for every target, e.g. address,undefined or thread")

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # Without these settings ccache does not cache sources that use a precompiled header.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1 ${CCACHE})
endif()

# The quick start's build omits line tables, and leaves the compile-time check of format strings to g++ and the sanitizer builds.
if(RUNBOOK_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo" AND NOT RUNBOOK_SANITIZE)
  add_compile_options(-g0 -DFMT_CONSTEVAL=)
endif()

if(RUNBOOK_SANITIZE)
  # clang 14 cannot place the function types of UBSan before a coroutine ("difference across sections").
  add_compile_options(-fsanitize=${RUNBOOK_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all
    $<$<CXX_COMPILER_ID:Clang>:-fno-sanitize=function>)
  add_link_options(-fsanitize=${RUNBOOK_SANITIZE})
  add_compile_definitions(RUNBOOK_SANITIZED)
  if(RUNBOOK_SANITIZE STREQUAL "thread")
    # TSan knows locks and atomics, not fences; g++ says so wherever Asio has one.
    add_compile_definitions(BOOST_ASIO_DISABLE_FENCED_BLOCK)
    add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  endif()
endif()

include(engine/dependencies.cmake)
include(engine/compile_jobs.cmake)
include(engine/targets.cmake)
include(engine/units.cmake)

add_subdirectory(engine)
add_subdirectory(stdlib)
add_subdirectory(modules)

add_executable(runbook engine/main.cc)
target_link_libraries(runbook PRIVATE runbook_cli runbook_modules)
runbook_compile(runbook hot)
runbook_link_hot_first(runbook)
if(RUNBOOK_SANITIZE STREQUAL "thread")
  target_sources(runbook PRIVATE tests/support/thread_sanitizer.cc)
  target_link_options(runbook PRIVATE LINKER:--wrap=clone,--wrap=pthread_mutex_clocklock)
elseif(NOT RUNBOOK_SANITIZE)
  # It starts sooner, and on machines with an older libstdc++. A static libgcc or packed relocations would need a glibc
  # later than 2.34.
  target_link_options(runbook PRIVATE -static-libstdc++ LINKER:--gc-sections)
endif()
add_subdirectory(examples/demo)
add_subdirectory(engine/packages)

enable_testing()
add_subdirectory(tests)
