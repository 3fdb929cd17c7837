runbook_library(runbook_plan
  SOURCES masked_diff.cc plan.cc plan_json.cc plan_session.cc plan_text.cc planner.cc
  LINK runbook_runner runbook_view)
target_link_libraries(runbook_plan PRIVATE dependency_dtl)
