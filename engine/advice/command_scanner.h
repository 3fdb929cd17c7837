#pragma once
// Finds the `runbook` commands in text from a recipe, a module or a stored record.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/advice.h"

namespace runbook {

/// Returns whether the command, given no run, selects the latest one.
bool selects_latest_run(std::string_view command);
/// Removes the text up to the end of the next command, and appends that before it to `prose`.
std::optional<CommandLine> take_command(std::string_view& text, std::string& prose);
/// Returns whether the command would select the latest run. `rest` is the text after it.
bool lacks_run(const CommandLine& found, std::string_view rest, const std::string& run);

/// Returns the `runbook` commands in a hint.
std::vector<CommandLine> commands_in(std::string_view text);
/// Returns an option as it was typed. Its value is a step if the flag takes one.
CommandLine::Option typed_option(std::string_view flag, const std::string& value);
/// Returns the argument that a shell passes after the option's name: empty for a flag, and nothing
/// unless it is a single literal word.
std::optional<std::string> option_value(const CommandLine::Option& option);
/// Reads options that a session has recorded as text.
CommandLine::Options parse_options(const std::string& flags);

}  // namespace runbook
