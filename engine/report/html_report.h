#pragma once
// Renders a report as one HTML document that makes no requests.

#include <string>

#include "engine/report/report.h"

namespace runbook {

std::string html_report(const ReportModel& report);

}  // namespace runbook
