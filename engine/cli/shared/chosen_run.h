#pragma once
// Which run a command means. All functions that take a store also fail as list_runs() does.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "engine/recipe/project.h"

namespace runbook {

/// Returns the run that `text` means: by the beginning of its id, @last (also if empty), or
/// @failed, the newest that failed. Throws Error(run_not_found | run_ambiguous).
RunRow choose_run(Store& store, const std::string& text);
/// Returns the same; if `text` means no run, what newest_run_of() returns. Fails as both do.
RunRow choose_run_or_recipe(Store& store, const Project& project, const std::string& text);
/// Returns whether `text` is meant as a run: it begins with @, or is the beginning of an id.
bool names_a_run(Store& store, const std::string& text);
/// Returns the absolute path of the recipe with this file or recipe{ name = }; nothing if there is
/// none, or several have the name.
std::optional<std::filesystem::path> recipe_called(const Project& project, const std::string& name,
                                                   const std::vector<Module>& modules);
/// Returns the newest run of the recipe that `runbook run` would start; nothing if it has none. If
/// there is no such recipe, runs of that path count, else those whose path ends so or that are
/// called so. Runs of other projects do not count. Fails as place_of() does.
std::optional<RunRow> newest_run_of(Store& store, const Project& project,
                                    const std::string& recipe);
/// Returns whether the run is of a recipe named likewise, there or gone: "up" is also a/up.lua.
bool is_of_recipe(const Project& project, const RunRow& row, const std::string& recipe);
/// Returns true unless the run has ended for good: ok, cancelled or undone.
bool is_unfinished(const RunRow& row);

}  // namespace runbook
