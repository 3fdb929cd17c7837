# Fuzz targets, built by the second tier only (tests/real/run.sh): cmake -DRUNBOOK_FUZZ=ON with clang and
# -DRUNBOOK_SANITIZE=address,undefined, where the libraries are instrumented too. Each target keeps what it learnt in corpus/<target> of that folder,
# beginning with tests/fuzz/seeds/<target>.
option(RUNBOOK_FUZZ "build the fuzz targets (clang only)" OFF)
if(NOT RUNBOOK_FUZZ)
  return()
endif()

foreach(profile hot cold)
  target_compile_options(profile_${profile} INTERFACE -fsanitize=fuzzer-no-link)
endforeach()

# runbook_fuzz(<name> SOURCES … LINK …): an executable fuzz_<name> around LLVMFuzzerTestOneInput.
function(runbook_fuzz name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  set(target fuzz_${name})
  add_executable(${target} ${ARG_SOURCES})
  target_link_libraries(${target} PRIVATE ${ARG_LINK})
  target_include_directories(${target} PRIVATE ${CMAKE_SOURCE_DIR})
  target_compile_options(${target} PRIVATE -fsanitize=fuzzer)
  target_link_options(${target} PRIVATE -fsanitize=fuzzer)
  runbook_warnings(${target})
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/seeds/${target})
    add_custom_command(TARGET ${target} POST_BUILD
      COMMAND ${CMAKE_COMMAND} -E copy_directory ${CMAKE_CURRENT_SOURCE_DIR}/seeds/${target}
              ${CMAKE_BINARY_DIR}/corpus/${target})
  endif()
endfunction()

runbook_fuzz(abi SOURCES abi_fuzz.cc LINK module_eth)
runbook_fuzz(artifact SOURCES artifact_fuzz.cc LINK module_eth)
runbook_fuzz(duration SOURCES duration_fuzz.cc LINK runbook_base)
runbook_fuzz(event SOURCES event_fuzz.cc LINK runbook_journal)
runbook_fuzz(header SOURCES header_fuzz.cc LINK runbook_recipe)
runbook_fuzz(keystore SOURCES keystore_fuzz.cc LINK module_eth)
runbook_fuzz(recipe SOURCES recipe_fuzz.cc LINK runbook_runner)
runbook_fuzz(redactor SOURCES redactor_fuzz.cc LINK runbook_base)
runbook_fuzz(rlp SOURCES rlp_fuzz.cc LINK module_eth)
runbook_fuzz(transaction SOURCES transaction_fuzz.cc LINK module_eth)
runbook_fuzz(web SOURCES web_fuzz.cc LINK runbook_web)
runbook_fuzz(yaml SOURCES yaml_fuzz.cc LINK runbook_base)
