#pragma once
// The steps and the errors of a report, and the choice of the steps that are shown in detail.

#include <filesystem>

#include "engine/journal/run_state.h"
#include "engine/report/report.h"
#include "engine/report/report_text.h"
#include "engine/report/run_history.h"
#include "engine/report/time_axis.h"

namespace runbook {

struct ReportSource {
  const RunState& state;
  const RunHistory& history;
  const TimeAxis& axis;
  const ReportText& text;
  std::filesystem::path logs;  ///< empty: include no command output
  bool driven = false;
};

/// Sets the steps, errors and counts of the report, and adds to its omissions.
void add_report_steps(ReportModel& report, const ReportSource& source);

}  // namespace runbook
