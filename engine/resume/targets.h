#pragma once
// Checks that a run still acts on the systems that its earlier sessions have recorded.

#include "engine/session/prepared_run.h"

namespace runbook {

/// Compares the recorded targets with the current ones. Throws SessionStop if one has changed.
Task<void> check_targets(PreparedRun& run);

/// The same if no step is left. A target with a final check has the stop and answer of that check.
Task<void> check_targets_at_end(PreparedRun& run);
/// The same before a session's first action. An interrupted `finally` may have removed a target, so
/// one that does not answer is accepted then. A different target is still rejected.
Task<void> check_targets_again(PreparedRun& run);

bool has_begun_finally(const RunState& state);

/// Runs the final checks of the targets, unless a `finally` has begun. Called when the recipe has
/// ended and no call is open. Throws SessionStop if the run must not end ok.
Task<void> run_final_checks(PreparedRun& run);

}  // namespace runbook
