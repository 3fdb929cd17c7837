runbook_library(runbook_view HOT
  SOURCES formats/plain.cc formats/tree.cc formats/tree_lines.cc formats/tree_steps.cc progress_meter.cc style.cc text_width.cc
          transitions.cc wording.cc github_command.cc output/clean_lines.cc output/output_tail.cc output/tree_output.cc
          output/verbose_lines.cc
  COLD_SOURCES view.cc markdown.cc write_behind.cc text_stream.cc errors/excerpt.cc
          errors/card.cc errors/failure_card.cc errors/decision_cards.cc resume_table.cc ending.cc notice_lines.cc prompt_line.cc
          formats/github_summary.cc formats/github.cc job_status.cc formats/jsonl.cc formats/quiet.cc formats/tree_screen.cc
          run_page.cc run_json.cc progress_lines.cc remaining_changes.cc
          context_rows.cc diff_colors.cc errors/stop_reason.cc schedule_table.cc step_table.cc
  LINK runbook_advice
  PRIVATE dependency_utf8proc)
