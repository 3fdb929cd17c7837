#pragma once
// What a rewind and --rerun do a second time: told before it happens, and on a terminal asked.

#include <string>
#include <vector>

#include "engine/cli/shared/command.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns a list of the calls that will be made again, with their arguments, and of those that
/// will be skipped because what they create is there. Empty if there are none.
std::string repeated_calls(const RunState& state, const std::vector<const CallState*>& calls);

/// Returns the same for a --rerun of these steps, and warns of open requests. Throws
/// Error(step_not_found).
std::string repeated_by_reruns(const RunState& state, const std::vector<std::string>& steps);

/// Prints that list on stderr, and asks whether it is wanted. Returns false for a no; true for a
/// yes, or if the list is empty or nobody can be asked. Throws Error(step_not_found).
bool confirm_reruns(Context& context, const RunState& state, const std::vector<std::string>& steps);

}  // namespace runbook
