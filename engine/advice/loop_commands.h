#pragma once
// The commands to suggest when a loop has tolerated failures, or --limit has matched nothing.

#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/next_commands.h"

namespace runbook {

/// Returns whether the step is an item whose failure was tolerated, or is inside such an item.
bool is_in_tolerated_item(const RunState& state, std::string_view path);
/// After RB1223, returns the step at which the first tolerated item failed; otherwise null.
const StepState* first_tolerated_cause(const RunState& state);
/// Adds `resume --retry-failed` after the first suggestion, if that is a resume and there are items
/// to retry.
void add_retry_of_items(std::vector<NextStep>& steps, const RunState& state,
                        const std::string& run);
/// Returns the suggestions after RB1223 or RB1224, and nothing after any other error.
std::vector<NextStep> steps_for_loops(const RunState& state, const std::string& run);

}  // namespace runbook
