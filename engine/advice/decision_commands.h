#pragma once
// The commands to suggest when a run needs a decision: an unknown outcome or a pending question.

#include <string>
#include <vector>

#include "engine/advice/next_commands.h"

namespace runbook {

/// Returns the suggestions for a run in the phase `unknown` that has no replay conflict.
std::vector<NextStep> steps_for_unknown(const RunState& state, const std::string& run);
/// Returns the suggestions for a run in the phase `waiting`, without questions that have expired.
std::vector<NextStep> steps_for_waiting(const RunState& state, const std::string& run,
                                        Timestamp now);

}  // namespace runbook
