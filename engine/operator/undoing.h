#pragma once
// Undoes the steps of a run, the last one first. Each undo is a step `undo/<path>`, and calls the
// function that the recorded recipe gave the step.

#include <string>
#include <vector>

#include "engine/session/prepared_run.h"

namespace runbook {

struct Undo {
  std::string step;
  std::string path;  ///< of the undo step
  RawJson result;    ///< what the function is given
  StepUndo function;
};

/// Replays the recipe, and returns the remaining undos except those of --except, in the order in
/// which they run. Records nothing. Throws Error(undo_missing), which names the steps without a
/// function; Error(step_not_found) if --except names a step that would not be undone, or --rerun
/// one that is neither an undo nor a `finally`; and as replay_stored_recipe() does.
Task<std::vector<Undo>> plan_undo(PreparedRun& run, const RunOptions& options);

/// Records --rerun, --except, --include-failed and the sources of --accept-changes.
void record_undo_options(PreparedRun& run, const RunOptions& options);

/// Resolves the recipe's open payments. If one stays open, this only warns, unless one of the
/// `undos` would revert that payment: then it throws SessionStop.
Task<void> settle_payments_before_undo(Session& session, const std::vector<Undo>& undos);

/// Undoes them. Throws the Error of the first that fails, since what comes after it may rest on it;
/// Cancelled and SessionStop as run_step() does.
Task<void> undo_steps(EngineParts& parts, std::vector<Undo> undos);

}  // namespace runbook
