#pragma once
// Renders a report as CommonMark that fits into a GitHub comment (65,536 characters).

#include <string>

#include "engine/report/report.h"

namespace runbook {

/// Recorded text appears only in code spans and fenced blocks, where markup, links and @mentions
/// have no effect. There are no tables, because renderers disagree on how to escape `|` in them.
std::string markdown_report(const ReportModel& report);

}  // namespace runbook
