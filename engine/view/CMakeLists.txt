runbook_library(runbook_view
  SOURCES view.cc markdown.cc write_behind.cc github_command.cc text_stream.cc wording.cc errors/excerpt.cc text_width.cc style.cc state_option.cc errors/next_commands.cc errors/missing_file.cc errors/missing_result.cc transitions.cc
          errors/card.cc errors/failure_card.cc errors/decision_cards.cc errors/conflict_card.cc errors/repeating_commands.cc resume_table.cc ending.cc prompt_line.cc
          formats/plain.cc formats/github_summary.cc formats/github.cc job_status.cc formats/jsonl.cc formats/quiet.cc formats/tree_steps.cc formats/tree_lines.cc formats/tree_screen.cc formats/tree.cc
          run_page.cc run_json.cc errors/after_failure.cc errors/loop_commands.cc progress_meter.cc progress_lines.cc undo_remainder.cc
          context_rows.cc diff_colors.cc errors/stop_reason.cc schedule_table.cc titled_text.cc errors/changed_files.cc errors/ways_back.cc errors/decision_commands.cc
  LINK runbook_journal)
