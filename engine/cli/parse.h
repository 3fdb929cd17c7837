#pragma once
// Reads what was typed behind a command. The only user of CLI11.

#include <string>
#include <vector>

#include "engine/cli/shared/command.h"

namespace runbook {

struct Parsed {
  Arguments arguments;
  std::string help;  ///< not empty: --help was given, print this and do nothing
};

/// Returns what was typed, or the help. Throws Error(usage | unknown_option).
Parsed parse(const Command& command, const std::vector<std::string>& arguments);

}  // namespace runbook
