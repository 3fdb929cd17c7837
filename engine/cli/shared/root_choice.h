#pragma once
// Tells the user where a run acts, and asks if they may expect another directory.

#include <filesystem>
#include <string>

#include "engine/base/error.h"
#include "engine/cli/shared/command.h"

namespace runbook {

struct RunOptions;

/// Asks which directory is the project root, if that is in doubt and a person can be asked. All
/// later calls of project_of() follow the answer.
void choose_root(Context& context);

/// Throws Error(ambiguous_root) if the root is still in doubt. Call it before a new run starts.
void reject_ambiguous_root(const Arguments& arguments, const RunOptions& options);

/// Returns the warning for a recipe in `recipe_directory` if its root is in doubt, or else "".
std::string root_warning(const Arguments& arguments, const std::filesystem::path& root,
                         const std::filesystem::path& recipe_directory);

/// Prints the root unless it is the current directory, and notes an ignored runbook.yaml.
void announce_project(Context& context, const RunOptions& options);

/// If the error is about a missing run, adds a hint about a store above the project root.
void suggest_outer_store(const Arguments& arguments, Error& error);

}  // namespace runbook
