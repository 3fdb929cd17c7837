#pragma once
// Reports the replay conflicts of a session. Their details may contain what a step has read, so
// they are printed or kept in a private file, and never reach the journal or a log.

#include <vector>

#include "engine/journal/stops/open_conflicts.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// If a conflict has stopped the session, completes the report's error with the other open
/// conflicts and the commands that answer it, and returns all of them with their details.
std::vector<ReplayConflict> complete_conflict_report(const EngineParts& parts,
                                                     const RunOptions& options, RunReport& report);

/// Replaces the details that an earlier session has saved. Prints them if they cannot be stored.
void save_conflict_details(EngineParts& parts, RunReporter& reporter,
                           const std::vector<ReplayConflict>& conflicts);

/// Returns the options with which the run continues after a question, before the answer is added.
RunOptions options_after_question(const RunOptions& options, const RunState& state);

}  // namespace runbook
