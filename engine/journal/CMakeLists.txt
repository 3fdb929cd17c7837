runbook_library(runbook_journal HOT
  SOURCES events/event.cc events/event_line.cc events/json_members.cc run_state.cc step_list.cc fold.cc effects.cc failures.cc
    next_action.cc undo_order.cc load.cc events/valid_event.cc batch_writer.cc journal.cc moved_calls.cc first_event.cc
    loops/tolerated_items.cc loops/loop_progress.cc locations/working_directories.cc submission.cc waits/suspended_waits.cc
    events/protected_event.cc next_session.cc records/record.cc records/kinds.cc history.cc given_up.cc records/command_reads.cc
    session_start.cc old_run_rules.cc side_effects.cc repeated_work.cc records/input_records.cc records/input_changes.cc
  COLD_SOURCES notices/notice_kinds.cc shared_rows.cc signed_nonce.cc replaced_calls.cc log_reader.cc
    open_call.cc stops/open_conflicts.cc former_steps.cc decided_calls.cc rewind.cc lost_work.cc damaged_run.cc child_records.cc
    loops/loop_records.cc loops/dropped_items.cc locations/left_files.cc locations/path_prefixes.cc locations/run_locations.cc pseudo_run.cc waits/question_history.cc
    waits/earlier_decisions.cc waits/self_approval.cc waits/open_requests.cc records/session_context.cc records/replay_warning.cc
    records/file_changes.cc
    stops/rollbacks.cc waits/expired_questions.cc stops/other_commit.cc shown_step.cc
    stops/stop_rows.cc stops/stop_table.cc stops/failed_command.cc permitted_commands.cc expected_steps.cc pending_until.cc
  LINK runbook_store runbook_io)
