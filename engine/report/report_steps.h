#pragma once
// The steps and the errors of a report, and the choice of the steps that are shown in detail.

#include <filesystem>
#include <functional>
#include <string>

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
  /// Returns the end of a log, by its file name. If empty, the file in `logs` is read.
  std::function<std::string(const std::string& name)> read_log_tail{};
};

/// Returns the name of the step's state, "tolerated" or "handled".
std::string report_step_state(const ReportSource& source, const StepState& step);
/// Returns the step without details.
ReportStep report_step_summary(const ReportSource& source, const StepState& step);
/// Adds the latest attempts, with their bars, errors and logs.
void add_report_attempts(ReportStep& shown, const ReportSource& source, const StepState& step);
/// Adds a block for each of the latest once calls.
void add_report_calls(ReportStep& shown, const ReportSource& source, const StepState& step);

/// Sets the errors and counts of the report, and adds to its omissions.
void add_report_errors(ReportModel& report, const ReportSource& source);
/// Sets the steps of the report, and adds to its omissions.
void add_report_steps(ReportModel& report, const ReportSource& source);

}  // namespace runbook
