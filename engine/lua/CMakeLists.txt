# Lua itself: what needs neither steps nor the loop, and is tested without them.
runbook_library(runbook_sandbox
  SOURCES state.cc watchdog.cc sandbox.cc base_functions.cc order.cc values.cc value_builder.cc bigint.cc markers.cc nulls.cc lazy.cc output_text.cc error_value.cc missing_function.cc source.cc lexer.cc module.cc module_list.cc comments.cc declared_module.cc library_search.cc loader.cc global_names.cc ref.cc syntax_hints.cc
  LINK runbook_base runbook_stdlib runbook_module_parts dependency_luajit)
add_executable(compile_lua compile_lua.cc)
target_link_libraries(compile_lua PRIVATE dependency_luajit)
runbook_warnings(compile_lua)
runbook_library(runbook_lua
  SOURCES scheduler.cc arguments.cc passing.cc permissions.cc leases.cc live_call.cc kept_secrets.cc outcome.cc unusable.cc outside.cc made_secrets.cc module_probes.cc primitive.cc effect_calls.cc adapter.cc
          globals.cc step_arguments.cc step_globals.cc question_globals.cc value_globals.cc run_globals.cc targets.cc situation.cc escaped_secrets.cc
          session_end.cc secret_fields.cc
          secret_sources.cc secret_numbers.cc plain_fields.cc probed_options.cc resumed_secrets.cc plain_hint.cc
  LINK runbook_sandbox runbook_step)
