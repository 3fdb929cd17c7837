#pragma once
// Finds and names the finished steps that a command would run again.

#include <string>
#include <vector>

#include "engine/journal/repeated_work.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns `"pay", "migrate" (not idempotent)` for the steps of the repetitions that need a
/// confirmation. Omits open calls, which a session examines first.
std::string once_steps_text(const RunState& state, const Repetitions& repetitions);
/// Returns the first of these steps, or the loop around it if a rewind would keep another of them.
/// A step whose result names an old commit counts as one of them, and so does the step that follows
/// an inserted one in the recipe.
std::string rewind_target(const RunState& state, const std::vector<const StepState*>& steps);

}  // namespace runbook
