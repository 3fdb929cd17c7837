#pragma once
// Finds the commands that bring finished steps up to date with their changed input files.

#include <string>

#include "engine/advice/suggestion.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns a rewind, a --rerun or both, for all changed inputs together; none if no step is
/// outdated. The first is recommended only if the records show that it repeats no finished
/// non-idempotent call, and no work that depends on the state from before the run's changes.
Suggestions answers_for_changed_inputs(const RunState& state, const std::string& run);

}  // namespace runbook
