#pragma once
// Builds the model of a report from a run's journal and logs. Executes nothing.

#include <filesystem>

#include "engine/journal/run_state.h"
#include "engine/report/report.h"
#include "engine/report/report_steps.h"
#include "engine/report/report_text.h"
#include "engine/store/store.h"
#include "engine/view/run_page.h"

namespace runbook {

struct ReportOptions {
  std::filesystem::path logs;  ///< the run's log directory; empty: include no command output
  bool embed_attachments = false;
  ReportText::Mask mask;
};

/// Returns the model without steps and attachments.
ReportModel report_overview(const ReportSource& source, const RunFacts& facts);

void set_next_commands(ReportModel& report, const Decision& decision, const RunFacts& facts,
                       const ReportText& text);

/// Throws as read_run_state() does. Logs that are missing or unreadable are left out.
ReportModel build_report(Store& store, const RunState& state, const RunFacts& facts,
                         const ReportOptions& options);

}  // namespace runbook
