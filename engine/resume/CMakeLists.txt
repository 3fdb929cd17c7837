runbook_library(runbook_resume
  SOURCES changed_variables.cc checked_run.cc first_checks.cc resumption.cc reverted_deployments.cc run_rewind.cc targets.cc
          checkout/context_capture.cc checkout/directory_change.cc checkout/job_update.cc checkout/old_commit.cc checkout/other_checkout.cc
          checkout/run_commits.cc checkout/uncommitted_changes.cc code/doubted_steps.cc code/edit_check.cc code/edit_repair.cc
          code/evaluation.cc code/inserted_steps.cc code/look_ahead.cc code/present_options.cc code/result_users.cc
          code/run_versions.cc code/same_code.cc
          code/step_comparison.cc code/step_values.cc code/value_graph.cc code/variable_users.cc
          files/earlier_files.cc files/output_check.cc files/output_error.cc
          files/rerun_outputs.cc other_runs/continued_run.cc other_runs/later_runs.cc other_runs/older_run.cc other_runs/outdated_run.cc
          parameters/changed_parameters.cc parameters/other_corrections.cc
  LINK runbook_session)
