#pragma once
// The rewinds for a failure whose fix may belong to an earlier step.

#include <string>
#include <vector>

#include "engine/advice/next_commands.h"
#include "engine/base/error.h"

namespace runbook {

Error error_of_step(const StepState& step);
/// Returns whether a plain resume has not helped, or cannot help.
bool is_stuck(const RunState& state, const StepState& failed);
/// A step's position is no evidence, so a stop prints a rewind to a preceding step only if the
/// error says that one is needed.
std::vector<NextStep> ways_back(const RunState& state, const std::string& run,
                                const StepState& failed);

}  // namespace runbook
