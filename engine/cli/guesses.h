#pragma once
// What to type in place of the commands and options of other tools. They are not aliases.

#include <string>
#include <string_view>

namespace runbook {

struct Command;

/// Returns advice for an unknown command, or an option in its place. It may be empty.
std::string_view guessed_command_hint(std::string_view word);
/// Returns advice for an option that the command does not have. It may be empty.
std::string_view guessed_option_hint(const Command& command, std::string_view option);
/// Returns a line that names the commands with this option, or "" if there are none.
std::string commands_with_option(std::string_view option);

}  // namespace runbook
