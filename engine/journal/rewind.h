#pragma once
// What is forgotten when a person wants a step done again.

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns "; did you mean deploy?" if the run has a step of nearly this name, else nothing.
std::string near_step(const RunState& state, std::string_view path);
/// Throws Error(step_not_found), with the nearest name.
[[noreturn]] void refuse_step(const RunState& state, std::string_view path);

/// Returns the paths that `--rerun PATH` forgets: that of the step (or group), those below it, and
/// those above it, of which only the results go. Throws Error(step_not_found).
std::vector<std::string> forgotten_by_rerun(const RunState& state, std::string_view path);

/// Returns the paths that `rewind --to PATH` forgets: those of a rerun, and every step that first
/// began after this one first did. Kept are what runs beside it in the same each or parallel,
/// `on_fail` steps, and the undo steps of what is kept. Throws Error(step_not_found).
std::vector<std::string> forgotten_by_rewind(const RunState& state, std::string_view path);

/// Returns the once calls that are made again when `forgotten` is forgotten for the sake of `path`:
/// those that are done, and those of which nobody knows whether they are. `state` owns them.
std::vector<const CallState*> calls_made_again(const RunState& state, std::string_view path,
                                               const std::vector<std::string>& forgotten);
/// Returns the first of those calls whose outcome is unknown, which prevents a rewind; else null.
const CallState* call_blocking_rewind(const std::vector<const CallState*>& calls);

}  // namespace runbook
