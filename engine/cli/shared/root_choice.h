#pragma once
// Tells the user where a run acts, and asks if they may expect another directory.

#include <filesystem>
#include <string>

#include "engine/base/error.h"
#include "engine/cli/shared/command.h"

namespace runbook {

struct RunOptions;

/// Asks which directory is the project root, if that is in doubt and a person can be asked. All
/// later calls of project_of() follow the answer. Returns false if the person quits.
bool choose_root(Context& context);

/// Returns the warning for a recipe in `recipe_directory` if its root is in doubt, or else "".
std::string root_warning(const Arguments& arguments, const std::filesystem::path& root,
                         const std::filesystem::path& recipe_directory);

/// Prints the root unless it is the current directory, and notes an ignored runbook.yaml. For a new
/// run, prints and sets `options.root_warning`.
void announce_project(Context& context, RunOptions& options);

/// If the error is about a missing run, adds a hint about a store above the project root.
void suggest_outer_store(const Arguments& arguments, Error& error);

}  // namespace runbook
