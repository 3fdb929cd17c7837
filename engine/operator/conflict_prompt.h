#pragma once
// Asks the operator at the terminal about the replay conflicts that have stopped a session.

#include <optional>
#include <string>
#include <vector>

#include "engine/journal/stops/open_conflicts.h"
#include "engine/operator/operator_dialog.h"

namespace runbook {

/// Returns the options of the session that continues with the answers; nullopt if none was given.
/// REQUIRES: dialog.end_recipe() was called.
Task<std::optional<RunOptions>> decide_conflicts(OperatorDialog& dialog, const RunOptions& options,
                                                 const std::vector<ReplayConflict>& conflicts);

/// The same for conflicts that are all about corrections. It asks only about the undecided entries
/// of their plan, so it may need no terminal.
Task<std::optional<RunOptions>> follow_plan(OperatorDialog& dialog, const RunOptions& options,
                                            const std::vector<ReplayConflict>& conflicts);

}  // namespace runbook
