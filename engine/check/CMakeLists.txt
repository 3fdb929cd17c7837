# The parser is that of luacheck: part of the binary, so that the package is needed only to build it.
find_path(luacheck_folder luacheck/parser.lua PATHS /usr/share/lua/5.1 /usr/local/share/lua/5.1 ${CMAKE_PREFIX_PATH}
  PATH_SUFFIXES share/lua/5.1)
if(NOT luacheck_folder)
  message(FATAL_ERROR "luacheck/parser.lua is not there: apt-get install lua-check, or -Dluacheck_folder=FOLDER of luacheck/")
endif()
runbook_embed_bytecode(parser_source check_parser_files "" ${luacheck_folder}
  luacheck/lexer.lua luacheck/parser.lua luacheck/utils.lua)
runbook_embed(standard_source check_standard_library ${CMAKE_CURRENT_SOURCE_DIR} standard.lua)
runbook_embed_bytecode(check_source check_files check/ ${CMAKE_CURRENT_SOURCE_DIR}
  main.lua files.lua vocabulary.lua types.lua program.lua walker.lua statements.lua expressions.lua
  shapes.lua declared.lua flows.lua names.lua calls.lua arguments.lua results.lua probes.lua comparisons.lua steps.lua near.lua step_paths.lua nested_recipes.lua
  string_results.lua shell_scripts.lua sourced_scripts.lua rewrites.lua
  effect_sites.lua recipe_calls.lua rollouts.lua step_sites.lua
  replay/calls.lua replay/conflicts.lua replay/rollbacks.lua replay/targets.lua replay/trace.lua replay/values.lua replay/variables.lua
  replay/dropped_values.lua replay/kinds.lua)
runbook_library(runbook_check
  SOURCES checker.cc parameter_annotations.cc analyser.cc ${parser_source} ${check_source} ${standard_source} step_lookup.cc
    recipe_calls.cc recipe_sources.cc declared_effects.cc
  LINK runbook_recipe)
