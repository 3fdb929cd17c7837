# Lua itself: what needs neither steps nor the loop, and is tested without them.
runbook_library(runbook_sandbox HOT
  SOURCES base_functions.cc bigint.cc comments.cc declared_module.cc environment.cc error_value.cc json_reader.cc lazy.cc lexer.cc library_search.cc
          loader.cc markers.cc nulls.cc order.cc output_text.cc ref.cc required_sources.cc
          sandbox.cc source.cc state.cc syntax_hints.cc unknown.cc value_builder.cc values.cc watchdog.cc
          globals/global_names.cc
  COLD_SOURCES call_hints.cc failed_frame.cc habits.cc local_slots.cc shown_value.cc signatures.cc value_hints.cc verbatim_fields.cc
  LINK runbook_module runbook_stdlib runbook_module_parts dependency_luajit)
add_executable(compile_lua compile_lua.cc)
target_link_libraries(compile_lua PRIVATE dependency_luajit)
runbook_warnings(compile_lua)
runbook_library(runbook_lua HOT
  SOURCES scheduler.cc calls/file_recorder.cc calls/adapter.cc calls/arguments.cc calls/effect_calls.cc calls/effect_probes.cc
    calls/secrets/escaped_secrets.cc calls/call_stack.cc calls/stream_options.cc calls/secrets/live_credentials.cc
    calls/live_call.cc calls/secrets/made_secrets.cc calls/outcome.cc calls/secrets/outside.cc calls/passing.cc calls/permissions.cc
    calls/call_inputs.cc calls/primitive.cc calls/live_call_output.cc calls/output_feed.cc
    calls/call_description.cc calls/traced_calls.cc globals/globals.cc globals/step_arguments.cc
    globals/step_globals.cc calls/store_reads.cc calls/direct_results.cc calls/file_recorder_checkout.cc
  COLD_SOURCES calls/secrets/plain_fields.cc calls/secrets/plain_hint.cc calls/secrets/secret_fields.cc calls/secrets/secret_numbers.cc calls/unusable.cc
    session_end.cc calls/secrets/kept_fingerprints.cc calls/secrets/kept_secrets.cc calls/recorded_intents.cc
    calls/live_call_payments.cc calls/secrets/short_secrets.cc
    calls/leases.cc calls/module_probes.cc calls/probed_options.cc calls/relocated_options.cc calls/secrets/resumed_secrets.cc
    calls/planned_calls.cc
    globals/question_globals.cc globals/run_globals.cc globals/note_options.cc globals/setup.cc
    globals/secret_sources.cc globals/handle_globals.cc globals/handle_numbers.cc globals/situation.cc globals/targets.cc
    globals/value_globals.cc globals/rollout_globals.cc globals/child_globals.cc calls/child_recipe.cc calls/lua_previews.cc
    calls/partial_load.cc globals/handle_sites.cc globals/known_options.cc globals/on_fail.cc calls/read_back.cc
  LINK runbook_sandbox runbook_step)
