runbook_test(test_cli
  SOURCES test_screen.cc test_terminal_mode.cc recorded.cc markdown.cc test_command_line.cc test_reading.cc test_mark.cc test_cut_off.cc test_renamed.cc test_answers.cc test_driven.cc test_rewind.cc test_session.cc test_starts.cc test_choosing_a_run.cc test_lost_journal.cc
    test_examples.cc test_interrupt.cc test_ending.cc test_dead_ends.cc test_secrets.cc test_secret_forms.cc test_secret_owners.cc test_unreadable_output.cc test_service_ends.cc test_refusals.cc
    test_list.cc test_runs.cc test_suggestions.cc test_pasting.cc test_pages.cc test_follow.cc test_completion.cc test_doctor.cc test_doctor_recipe.cc test_needs.cc test_tools.cc test_asking.cc
    ../advice/test_advice.cc test_told.cc test_recipe_names.cc test_surroundings.cc test_language.cc test_explained.cc test_shown_code.cc
    ../advice/test_advice_of_errors.cc ../advice/test_advice_of_tools.cc ../advice/test_advice_of_servers.cc
    test_installed.cc test_readme.cc test_mistyped_steps.cc test_path_parameters.cc test_gate_content.cc test_first_steps.cc test_directory_change.cc
    test_path_items.cc
  LINK runbook_cli runbook_modules util dependency_boost dependency_sqlite dependency_luajit chainlink_stand_in)
add_library(test_network_filesystem MODULE network_filesystem.cc)
runbook_warnings(test_network_filesystem)
add_dependencies(test_cli test_network_filesystem runbook)
# LD_PRELOAD gets only the name of the library, because it cannot hold a path with a space.
target_compile_definitions(test_cli PRIVATE
  NETWORK_FILESYSTEM_LIBRARY="$<TARGET_FILE_NAME:test_network_filesystem>" BUILD_FOLDER="${CMAKE_BINARY_DIR}")

runbook_test(test_outliving
  SOURCES test_outliving.cc test_terraform.cc
  LINK runbook_io dependency_boost)
add_dependencies(test_outliving runbook)

runbook_test(test_secret_values
  SOURCES test_secret_sources.cc test_plain_fields.cc
  LINK runbook_io dependency_boost)
add_dependencies(test_secret_values runbook)

runbook_test(test_recovery
  SOURCES test_open_calls.cc test_damaged_store.cc test_run_summaries.cc
  LINK runbook_io dependency_boost dependency_sqlite)
add_dependencies(test_recovery runbook)
