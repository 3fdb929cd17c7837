#pragma once
// The command line of the program.

#include <string>
#include <vector>

#include "engine/cli/shared/command.h"

namespace runbook {

/// Runs the command that was typed, and returns the exit code: what it throws becomes a message on
/// stderr. `arguments` are those behind the program's name. REQUIRES: no other thread runs.
int cli_main(const std::vector<std::string>& arguments, const ModuleList& modules);

}  // namespace runbook
