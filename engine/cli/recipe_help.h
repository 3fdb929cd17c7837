#pragma once
// runbook run RECIPE --help: describes the recipe instead of the command.

#include <string>
#include <vector>

#include "engine/cli/shared/command.h"

namespace runbook {

/// Prints what `show RECIPE` does. Returns false unless `words`, which include --help, name a valid
/// recipe for `run` or `plan`.
bool describe_recipe(const Command& command, std::vector<std::string> words, Context& context);

}  // namespace runbook
