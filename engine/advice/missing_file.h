#pragma once
// Suggestions after a step has missed a file in another working directory, such as a build output
// that Git ignores.

#include <string>
#include <vector>

#include "engine/advice/next_commands.h"
#include "engine/base/error.h"

namespace runbook {

/// Returns commands that run only one earlier step again, because a rewind would also repeat the
/// work after it. Empty if the failure is of another kind, or the run has not changed directories.
std::vector<NextStep> reruns_for_missing_file(const RunState& state, const std::string& run,
                                              const StepState& failed, const Error& error);

}  // namespace runbook
