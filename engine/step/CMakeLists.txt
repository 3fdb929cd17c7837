runbook_library(runbook_step HOT
  SOURCES effect.cc options.cc fingerprint.cc retry_rules.cc step_log.cc deadline.cc first_action.cc waiting_steps.cc item_names.cc session.cc
          step_events.cc recorded_ends.cc recorded_values.cc steps.cc calls.cc examination.cc local_evidence.cc replay_only.cc fan_out.cc waits.cc questions.cc
          dry_run.cc preview.cc batches.cc item_failures.cc item_limit.cc relocated_calls.cc
  LINK runbook_journal)
