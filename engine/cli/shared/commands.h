#pragma once
// The list of commands.

#include <string_view>
#include <vector>

#include "engine/cli/shared/command.h"

namespace runbook {

/// Returns all commands, in the order of the help; not __complete, which is hidden.
const std::vector<Command>& all_commands();
/// Returns the command of this name; null if all_commands() has none.
const Command* find_command(std::string_view name);
/// Returns the headings of the help in their order: Everyday, Repair, Look, Housekeeping.
const std::vector<std::string_view>& command_groups();

}  // namespace runbook
