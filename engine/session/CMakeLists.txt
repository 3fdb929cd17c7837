runbook_library(runbook_session
  SOURCES admission.cc admission_refusals.cc allowed_changes.cc answer_obstacles.cc changed_values.cc child_inputs.cc child_recipes.cc
          chosen_answer.cc conflict_report.cc discarded_steps.cc endings.cc engine_parts.cc given_answers.cc held_runs.cc inputs.cc
          loop_options.cc mocked_run.cc new_results.cc omitted_work.cc opened_run.cc outages.cc parameter_prompt.cc parameter_sources.cc
          prepared_run.cc reachable_sources.cc recipe_lock.cc recorded_files.cc renamed_children.cc repeated_command.cc run_parameters.cc
          run_reporter.cc run_search.cc run_services.cc run_variables.cc schedule_ticks.cc secret_retention.cc secret_users.cc
          session_options.cc session_record.cc stale_view.cc start_command.cc stops.cc store_secrets.cc stored_recipe.cc takeover.cc
          context/differences.cc context/git_state.cc context/kubeconfig.cc context/parameters.cc context/variables.cc location/closing.cc
          location/move_decision.cc location/moved_project.cc location/moved_results.cc location/path_items.cc
          location/working_directory.cc
  LINK runbook_recipe runbook_service)
