#pragma once
// Items of an each whose failure stayed within max_failures. Such an item is replayed as failed
// until `resume --retry-failed`, and the run cannot end ok while it has one.

#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

bool is_tolerated(const RunState& state, const StepState& step);
/// Returns the tolerated items of the run, in the order of their first start. Items in a step that
/// an operator has marked or skipped are left out.
std::vector<const StepState*> tolerated_items(const RunState& state);

}  // namespace runbook
