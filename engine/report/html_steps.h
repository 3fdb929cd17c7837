#pragma once
// The timeline of the HTML report: a row for each session and step, which expands to its details.

#include <string>

#include "engine/report/report.h"

namespace runbook {

std::string html_timeline(const ReportModel& report);

}  // namespace runbook
