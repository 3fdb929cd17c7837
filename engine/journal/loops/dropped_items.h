#pragma once
// Items that have had a side effect, did not finish, and are no longer in their loop's list.

#include <vector>

#include "engine/journal/next_action.h"

namespace runbook {

/// REQUIRES: the recipe has run to its end in the session of `view`.
std::vector<const StepState*> dropped_items(const RunState& state, const SessionView& view);

}  // namespace runbook
