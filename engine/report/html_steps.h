#pragma once
// The timeline of the HTML report: a row for each session and step, which expands to its details.

#include <string>
#include <vector>

#include "engine/report/report.h"

namespace runbook {

std::string html_timeline(const ReportModel& report);
/// Returns the bars of one row.
std::string html_track(const std::vector<ReportBar>& bars);

}  // namespace runbook
