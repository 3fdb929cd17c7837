#pragma once
// Queries about the recipes that a run has called with run_recipe().

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the sorted paths of the children that have registered a `finally`.
std::vector<std::string> children_with_finally(const RunState& state);
/// Returns the path of the innermost child that a step or group belongs to, also if the step is
/// one of its endings. Empty if it belongs to the run's own recipe.
std::string child_of_step(const RunState& state, std::string_view step);

}  // namespace runbook
