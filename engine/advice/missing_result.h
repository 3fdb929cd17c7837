#pragma once
// Suggestions after a recipe has failed on the nil that an operator's mark left as a result.

#include <string>
#include <vector>

#include "engine/advice/next_commands.h"

namespace runbook {

/// Returns the commands that repeat the latest marks with --result. Empty unless the run has failed
/// on a nil value.
std::vector<NextStep> marks_with_result(const RunState& state, const std::string& run);

}  // namespace runbook
