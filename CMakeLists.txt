cmake_minimum_required(VERSION 3.22)
# Lines and functions for a backtrace; -g would add variables and a quarter to the time of a build.
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1 -DNDEBUG" CACHE STRING "of a RelWithDebInfo build")
project(runbook VERSION 0.1.0 LANGUAGES C CXX)

# One configuration, no feature switches: every build of a version has the same features.
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "build type" FORCE)
endif()
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

option(RUNBOOK_WERROR "treat warnings in our own code as errors (packagers may turn it off)" ON)
option(RUNBOOK_UNITY "compile many files at a time: a build from nothing in a quarter of the time" OFF)
if(RUNBOOK_UNITY)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 24)
endif()
set(RUNBOOK_SANITIZE "" CACHE STRING "sanitizers for every target, e.g. address,undefined or thread")

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
endif()

if(RUNBOOK_SANITIZE)
  # clang 14 cannot place the function types of UBSan before a coroutine ("difference across sections").
  add_compile_options(-fsanitize=${RUNBOOK_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all
    $<$<CXX_COMPILER_ID:Clang>:-fno-sanitize=function>)
  add_link_options(-fsanitize=${RUNBOOK_SANITIZE})
  if(RUNBOOK_SANITIZE STREQUAL "thread")
    # TSan knows locks and atomics, not fences; g++ says so wherever Asio has one.
    add_compile_definitions(BOOST_ASIO_DISABLE_FENCED_BLOCK)
    add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  endif()
endif()

include(engine/dependencies.cmake)

# runbook_library(<name> SOURCES … LINK …): a static library of ours, with our warnings.
function(runbook_warnings target)
  target_compile_options(${target} PRIVATE
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast
    -Wnon-virtual-dtor -Woverloaded-virtual -Wformat=2 -Wimplicit-fallthrough -Wextra-semi -Wcast-qual
    $<$<CXX_COMPILER_ID:GNU>:-Wduplicated-cond -Wduplicated-branches -Wlogical-op -Wno-missing-field-initializers>
    # Of files that are compiled together g++ takes all but one for headers; what one file names inside a function may
    # be another's name of a file.
    $<$<AND:$<CXX_COMPILER_ID:GNU>,$<BOOL:${RUNBOOK_UNITY}>>:-Wno-subobject-linkage>
    $<$<BOOL:${RUNBOOK_UNITY}>:-Wno-shadow>
    # Once g++ 12 optimises, it mistakes the inlined frame allocator of Asio's coroutines for a mismatch, and
    # appending to a std::string for an overlapping copy.
    $<$<AND:$<CXX_COMPILER_ID:GNU>,$<NOT:$<CONFIG:Debug>>>:-Wno-mismatched-new-delete -Wno-restrict>
    $<$<CXX_COMPILER_ID:Clang>:-Wno-missing-field-initializers>)
  if(RUNBOOK_WERROR)
    target_compile_options(${target} PRIVATE -Werror)
  endif()
endfunction()

function(runbook_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC ${CMAKE_SOURCE_DIR})
  target_link_libraries(${name} PUBLIC ${ARG_LINK})
  runbook_warnings(${name})
endfunction()

add_subdirectory(engine)
add_subdirectory(stdlib)
add_subdirectory(modules)

add_executable(runbook engine/main.cc)
target_link_libraries(runbook PRIVATE runbook_cli runbook_modules)
runbook_warnings(runbook)
if(NOT RUNBOOK_SANITIZE)
  # It starts sooner, and on machines that have an older one.
  target_link_options(runbook PRIVATE -static-libstdc++ -static-libgcc)
  # A start reads fewer pages. Packed relocations need binutils 2.38 and glibc 2.36.
  include(CheckCSourceRuns)
  set(CMAKE_REQUIRED_LINK_OPTIONS LINKER:-z,pack-relative-relocs,--fatal-warnings)
  check_c_source_runs("int n, *p = &n; int main(void) { return *p; }" RUNBOOK_PACKS_RELOCATIONS)
  unset(CMAKE_REQUIRED_LINK_OPTIONS)
  target_link_options(runbook PRIVATE LINKER:--gc-sections
    $<$<BOOL:${RUNBOOK_PACKS_RELOCATIONS}>:LINKER:-z,pack-relative-relocs>)
endif()
add_subdirectory(examples/demo)
add_subdirectory(engine/packages)

enable_testing()
add_subdirectory(tests)
