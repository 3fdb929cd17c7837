#pragma once
// Describes what `runbook undo` leaves in place, before its confirmation and at its end.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns lines about the unfinished steps that are not undone, and about the project state that
/// the run wrote; empty if there is neither. With `include_failed`, leaves out the steps that have
/// an undo function.
std::string undo_remainder_text(const RunState& state, const std::string& run, bool include_failed);

}  // namespace runbook
