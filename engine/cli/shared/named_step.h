#pragma once
// Finding a step that was named on the command line.

#include <string>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the step with exactly this path: for commands that change something. Throws
/// Error(step_not_found).
const StepState& get_step(const RunState& state, const std::string& path);
/// Returns the steps that were meant, for commands that only look: the one with this path, else all
/// that lie under it, else the only one that begins so. Throws Error(step_not_found).
std::vector<const StepState*> steps_meant(const RunState& state, const std::string& text);
/// Returns whether steps_meant() would find any.
bool has_step_meant(const RunState& state, const std::string& text);

/// Applies recorded_step() to the options that name a step of this run.
void restore_undo_paths(RunOptions& options, Store& store, const std::string& run);

}  // namespace runbook
