#pragma once
// The undo step of a nested step has several "undo/" in its path (see undo_path()). People see and
// type only one.

#include <string>
#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the path with only one "undo/", unless that would name another step.
std::string shown_step(const RunState& state, std::string_view path);

/// Restores the "undo/" that shown_step() omits. Returns any other path as it is.
std::string recorded_step(const RunState& state, const std::string& typed);

}  // namespace runbook
