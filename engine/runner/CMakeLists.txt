runbook_library(runbook_runner
  SOURCES replaced_runs.cc runner.cc running_session.cc ending_sessions.cc waiting_report.cc
  LINK runbook_operator)
