runbook_embed(report_assets_source report_assets ${CMAKE_CURRENT_SOURCE_DIR}/assets
  assets/base.css assets/report.css assets/report.js)
runbook_library(runbook_report
  SOURCES report_text.cc run_history.cc time_axis.cc report_steps.cc build_report.cc html_text.cc html_steps.cc
          html_report.cc markdown_report.cc ${report_assets_source}
  LINK runbook_view runbook_step)
