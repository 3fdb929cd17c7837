#pragma once
// process.run and process.sh in a dry run.

#include <filesystem>
#include <string>

#include "engine/module/module.h"

namespace runbook::command {

/// Returns the call as a shell command, with the names but not the values of its variables.
std::string describe(Call& call);

/// Predicts whether the command runs. `mark` is the name, relative to a run's directory, of the
/// file that says that an unfinished attempt may have left the `creates` path behind.
/// `is_repeated`: the command runs although its path exists. `skipped` is the result of a skipped
/// command.
Task<Preview> preview(Call& call, std::filesystem::path mark, bool is_repeated, Json skipped);

}  // namespace runbook::command
