#pragma once
// What the help says of the program as a whole; of one command: parse.h.

#include <string>
#include <string_view>
#include <vector>

namespace runbook {

/// Returns all commands by their group, and the exit codes.
std::string overview();
/// Returns a line for each everyday command, for people who are new here.
std::string short_help();

struct ExitCode {
  std::string_view code, meaning;
};
/// Returns the exit codes in the order in which they are shown.
const std::vector<ExitCode>& exit_codes();

}  // namespace runbook
