runbook_library(runbook_step HOT
  SOURCES effect.cc options.cc fingerprint.cc step_log.cc deadline.cc first_action.cc waiting_steps.cc loops/item_names.cc session.cc
    step_events.cc recorded_ends.cc recorded_values.cc steps.cc calls.cc loops/fan_out.cc loops/item_admission.cc relocated_calls.cc
    replay/attempt_replay.cc replay/call_tracer.cc replay/call_tracing.cc once_matching.cc replay/replayed_call.cc attempts.cc replay/call_counters.cc
    replay/replayed_call_end.cc replay/concurrent_writes.cc replay/overwritten_edits.cc replay/rollback_watch.cc replay/step_changes.cc
    replay/watched_targets.cc replay/rules/file_stamps.cc replay/rules/values.cc
    replay/stored_trace.cc replay/trace_history.cc replay/rules/targets.cc replay/rules/trace.cc replay/rules/trace_file.cc
    values/value_tracker.cc values/variables.cc
  COLD_SOURCES rotated_results.cc retry_rules.cc examination.cc advance_decisions.cc open_call_decisions.cc local_evidence.cc replay_only.cc waits.cc questions.cc answer_validity.cc
    dry_run.cc preview.cc loops/batches.cc loops/item_failures.cc loops/item_limit.cc replay/changed_field.cc replay/conflict_details.cc replay/replay_conflicts.cc
    replay/applied_plan.cc replay/file_conversion.cc replay/deployments.cc replay/temporary_path.cc replay/rules/earlier_calls.cc
    replay/rules/rules.cc masked_diff.cc
    probes.cc replay/command_consent.cc replay/finished_work.cc replay/recorded_deployments.cc replay/changed_inputs.cc
    expected_requests.cc replay/edited_code.cc replay/removed_items.cc replay/old_commits.cc replay/kept_reactions.cc
    replay/discarded_attempts.cc replay/fixed_approvals.cc
    moves/equal_calls.cc moves/likely_renames.cc moves/work_accounting.cc moves/work_question.cc moves/work_status.cc moves/work_transfer.cc
  LINK runbook_files runbook_advice
  PRIVATE dependency_dtl)
