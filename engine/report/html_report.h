#pragma once
// Renders a report as one HTML document that makes no requests.

#include <string>
#include <string_view>
#include <vector>

#include "engine/report/report.h"

namespace runbook {

std::string html_report(const ReportModel& report);

// Parts that the web UI also uses. An empty list is rendered as an empty string.
std::string html_decisions(const ReportModel& report);
std::string html_paragraphs(const std::vector<std::string>& texts);
/// Returns a file of assets/, which must exist.
std::string_view report_asset(std::string_view name);

}  // namespace runbook
