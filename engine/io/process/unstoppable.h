#pragma once
// The processes of interrupted commands that this user may not signal, such as those that sudo has
// started. They can only be waited for. Each thread knows the commands of its own loop.

#include <string>
#include <string_view>

#include "engine/io/process/process.h"

namespace runbook {

/// Remembers the process group of an interrupted command until it is empty.
void note_interrupted_group(const ProcessSpec& spec, int group);

/// Describes such processes of a step and its nested steps, and how to end them. An empty `step`
/// selects all steps. Returns an empty string if none is running.
std::string unstoppable_processes(std::string_view step);

}  // namespace runbook
