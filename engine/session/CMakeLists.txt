runbook_library(runbook_session
  SOURCES admission.cc admission_refusals.cc answer_obstacles.cc endings.cc engine_parts.cc given_answers.cc inputs.cc mocked_run.cc location/output_check.cc location/output_error.cc location/closing.cc secret_retention.cc location/move_decision.cc location/moved_project.cc new_results.cc rerun_outputs.cc opened_run.cc
          parameter_prompt.cc prepared_run.cc recipe_lock.cc run_reporter.cc run_services.cc session_record.cc stale_view.cc start_command.cc stops.cc takeover.cc outages.cc
          edits/changed_parameters.cc edits/doubted_steps.cc edits/edit_check.cc edits/edit_repair.cc edits/evaluation.cc edits/inserted_steps.cc edits/look_ahead.cc edits/other_corrections.cc edits/result_users.cc edits/run_versions.cc edits/secret_users.cc edits/same_code.cc edits/step_comparison.cc edits/value_graph.cc
          child_inputs.cc child_recipes.cc loop_options.cc omitted_work.cc stored_recipe.cc renamed_children.cc run_search.cc later_runs.cc schedule_ticks.cc session_options.cc conflict_report.cc
          location/directory_change.cc location/moved_results.cc location/path_items.cc reachable_sources.cc repeated_command.cc location/working_directory.cc store_secrets.cc
          allowed_changes.cc changed_values.cc parameter_sources.cc recorded_files.cc context/capture.cc context/differences.cc context/git_state.cc context/parameters.cc context/variables.cc
          run_variables.cc context/kubeconfig.cc run_parameters.cc location/run_commits.cc location/uncommitted_changes.cc run_rewind.cc location/old_commit.cc location/earlier_files.cc
  LINK runbook_recipe runbook_service)
