#pragma once
// Warns on stderr about unfinished runs in a local store that a later command may not find.

#include <filesystem>
#include <string>

#include "engine/cli/shared/command.h"
#include "engine/recipe/project.h"

namespace runbook {

/// Warns if $CI is set, the store is local and `run` is unfinished. `run` may be empty.
void warn_of_state_in_ci(Context& context, const Project& project, Store& store,
                         const std::string& run);

/// Warns if the project uses a shared store, and its local store has not been moved and has
/// unfinished runs of the recipe.
void warn_of_unmoved_runs(Context& context, const Project& project,
                          const std::filesystem::path& recipe);

}  // namespace runbook
