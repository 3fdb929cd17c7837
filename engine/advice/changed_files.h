#pragma once
// Suggestions after a failure that a corrected file may not have reached.

#include <string>
#include <vector>

#include "engine/advice/next_commands.h"

namespace runbook {

/// Adds the command that runs the steps with changed inputs again, if the session has only warned
/// of them. Otherwise adds a rewind to the first step whose command names a changed file.
void add_steps_for_changed_files(std::vector<NextStep>& steps, const RunState& state,
                                 const std::string& run);

}  // namespace runbook
