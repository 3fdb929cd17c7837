runbook_library(runbook_plan
  SOURCES plan.cc plan_json.cc plan_session.cc plan_text.cc planner.cc
  LINK runbook_runner runbook_view)
