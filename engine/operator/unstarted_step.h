#pragma once
// Checks the name of a step that an operator skips or marks before the run has reached it.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Throws Error(step_name_invalid) if no step can have this path, and Error(step_not_found) if it
/// names a group or loop that has started.
void check_unstarted_name(const RunState& state, const std::string& run, const std::string& path);

/// Returns "; did you mean deploy?" as near_step() does, but nothing if the path may be an item
/// that its loop has not started yet.
std::string similar_started_step(const RunState& state, const std::string& path);

/// Throws Error(step_not_found) if the record only remains from a withdrawn skip of a group or
/// loop, which has started since.
void reject_started_group(const RunState& state, const std::string& run, const StepState& record);

/// Throws Error(step_not_found) if the run has no step or group with this path.
void reject_mark_of_unstarted(const RunState& state, const std::string& path);

}  // namespace runbook
