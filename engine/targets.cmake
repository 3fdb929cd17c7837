# Functions that declare targets. docs/development.md explains the choices that keep the build fast.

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
    # g++ 13 and later assume that a returned reference points into any temporary argument, such as a lookup key.
    $<$<AND:$<CXX_COMPILER_ID:GNU>,$<VERSION_GREATER_EQUAL:$<CXX_COMPILER_VERSION>,13>>:-Wno-dangling-reference>
    $<$<CXX_COMPILER_ID:Clang>:-Wno-missing-field-initializers>)
  if(RUNBOOK_WERROR)
    target_compile_options(${target} PRIVATE -Werror)
  endif()
endfunction()

# In the default build type only HOT libraries get -O2. Other build types, and custom flags, apply to all code.
set(RUNBOOK_COLD_OPTIONS "")
if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo" AND CMAKE_CXX_FLAGS_RELWITHDEBINFO MATCHES "-O2")
  # Little is inlined in cold code, so a backtrace is accurate without debug information.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    set(RUNBOOK_COLD_OPTIONS -O0)
  else()
    # g++ is no faster at -O0. At -Og, it reports initialised values in std::optional and std::variant as uninitialised.
    # The other two options keep static initialisers together, as -O2 does, so that a start reads fewer pages.
    set(RUNBOOK_COLD_OPTIONS -Og -g0 -Wno-maybe-uninitialized -fipa-profile -freorder-functions)
  endif()
endif()

# g++ collects garbage only once a unit has allocated 1 GB.
if(RUNBOOK_UNITY)
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=524288>)
endif()

# Clang compiles the inline functions and templates of a precompiled header once, instead of in every unit.
set(RUNBOOK_SHARES_TEMPLATES OFF)
if(RUNBOOK_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT RUNBOOK_SANITIZE)
  set(RUNBOOK_SHARES_TEMPLATES ON)
  add_compile_definitions(RUNBOOK_SHARES_TEMPLATES)
  add_link_options(LINKER:--gc-sections)  # those functions refer to libraries that a program may not link
endif()

# runbook_profile(<profile> <header> <options>…): a set of compiler options, and a header precompiled with them.
function(runbook_profile profile header)
  add_library(profile_${profile} INTERFACE)
  target_include_directories(profile_${profile} INTERFACE ${CMAKE_SOURCE_DIR})
  target_compile_options(profile_${profile} INTERFACE ${ARGN})
  target_link_libraries(profile_${profile} INTERFACE dependency_boost dependency_fmt dependency_json)
  if(NOT RUNBOOK_UNITY)
    return()
  endif()
  set(target precompiled_${profile})
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.cc CONTENT "")
  add_library(${target} OBJECT ${CMAKE_BINARY_DIR}/empty.cc)
  target_link_libraries(${target} PRIVATE profile_${profile})
  target_precompile_headers(${target} PRIVATE ${CMAKE_SOURCE_DIR}/${header})
  runbook_warnings(${target})
  # ccache cannot reuse a precompiled header that contains timestamps.
  target_compile_options(${target} PRIVATE "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
  # Optimising all those functions takes longer than hot units would save.
  if(RUNBOOK_SHARES_TEMPLATES AND NOT profile STREQUAL "hot")
    target_compile_options(${target} PRIVATE -fpch-codegen)
    add_library(templates_${profile} STATIC ${CMAKE_BINARY_DIR}/empty.cc)
    target_link_libraries(templates_${profile} PRIVATE profile_${profile})
    target_precompile_headers(templates_${profile} REUSE_FROM ${target})
    target_compile_options(templates_${profile} PRIVATE "SHELL:-Xclang -building-pch-with-obj")
  endif()
endfunction()

runbook_profile(hot engine/precompiled.h)
runbook_profile(cold engine/precompiled_cold.h ${RUNBOOK_COLD_OPTIONS})

# runbook_compile(<target> <profile>): compiles the target with the profile and the project's warnings.
function(runbook_compile target profile)
  target_link_libraries(${target} PRIVATE profile_${profile})
  if(RUNBOOK_UNITY)
    target_precompile_headers(${target} REUSE_FROM precompiled_${profile})
  endif()
  if(TARGET templates_${profile})
    target_link_libraries(${target} PRIVATE templates_${profile})
  endif()
  runbook_warnings(${target})
endfunction()

# runbook_edited_sources(<variable> <source>…): selects the sources that are in RUNBOOK_EDITING, as absolute paths.
function(runbook_edited_sources variable)
  set(edited "")
  foreach(source ${ARGN})
    get_filename_component(source ${source} ABSOLUTE)
    file(RELATIVE_PATH name ${CMAKE_SOURCE_DIR} ${source})
    if(name IN_LIST RUNBOOK_EDITING)
      list(APPEND edited "${source}")
    endif()
  endforeach()
  set(${variable} "${edited}" PARENT_SCOPE)
endfunction()

# runbook_unit(<unit> <library>…): the sources of these libraries form one static library, and so one translation unit
# of a unity build. Each unit compiles the same templates again, which takes longer than the code of a small library.
function(runbook_unit unit)
  add_library(unit_${unit} STATIC)
  runbook_compile(unit_${unit} cold)
  foreach(library ${ARGN})
    set(RUNBOOK_UNIT_OF_${library} unit_${unit} PARENT_SCOPE)
  endforeach()
endfunction()

# runbook_library(<name> [HOT] SOURCES … [COLD_SOURCES …] LINK … [PRIVATE …] [DEFINE …]): a static library, or a part of
# a unit. HOT marks code that limits a benchmark, and COLD_SOURCES are the files of such a library that do not.
function(runbook_library name)
  cmake_parse_arguments(ARG "HOT" "" "SOURCES;COLD_SOURCES;LINK;PRIVATE;DEFINE" ${ARGN})
  set(target ${name})
  if(DEFINED RUNBOOK_UNIT_OF_${name})
    if(ARG_HOT)
      message(FATAL_ERROR "${name} is HOT, but units are not optimised: remove it from engine/units.cmake")
    endif()
    set(target ${RUNBOOK_UNIT_OF_${name}})
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${target})
  elseif(ARG_HOT)
    add_library(${name} STATIC)
    runbook_compile(${name} hot)
    set_property(GLOBAL APPEND PROPERTY RUNBOOK_HOT_LIBRARIES ${name})
  else()
    add_library(${name} STATIC)
    runbook_compile(${name} cold)
  endif()
  target_sources(${target} PRIVATE ${ARG_SOURCES})

  if(ARG_COLD_SOURCES)
    add_library(${name}_cold OBJECT ${ARG_COLD_SOURCES})
    runbook_compile(${name}_cold cold)
    target_sources(${name} PRIVATE $<TARGET_OBJECTS:${name}_cold>)
    list(APPEND target ${name}_cold)
  endif()
  runbook_edited_sources(edited ${ARG_SOURCES} ${ARG_COLD_SOURCES})
  if(edited)
    set_source_files_properties(${edited} TARGET_DIRECTORY ${target} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
  foreach(part ${target})
    target_include_directories(${part} PUBLIC ${CMAKE_SOURCE_DIR})
    target_link_libraries(${part} PUBLIC ${ARG_LINK} PRIVATE ${ARG_PRIVATE})
    target_compile_definitions(${part} PRIVATE ${ARG_DEFINE})
  endforeach()
endfunction()

# Hot code inlines the members of std::string, so without this unit cold code would call unoptimised copies.
if(RUNBOOK_SHARES_TEMPLATES)
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/string_functions.cc
    CONTENT "#include <string>\ntemplate class std::basic_string<char>;\n")
  add_library(string_functions OBJECT ${CMAKE_BINARY_DIR}/string_functions.cc)
endif()

# The linker keeps the first copy of each template and inline function, so the optimised copies must come first.
function(runbook_link_hot_first target)
  get_property(libraries GLOBAL PROPERTY RUNBOOK_HOT_LIBRARIES)
  foreach(library ${libraries} asio_functions fmt_functions string_functions)
    if(TARGET ${library})
      target_sources(${target} PRIVATE $<TARGET_OBJECTS:${library}>)
    endif()
  endforeach()
  target_link_libraries(${target} PRIVATE ${libraries})
endfunction()
