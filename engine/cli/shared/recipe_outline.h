#pragma once
// The steps of a recipe, as far as the checker can find them without running it.

#include <filesystem>

#include "engine/journal/expected_steps.h"
#include "engine/module/module_list.h"
#include "engine/recipe/project.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Leaves out `finally`, `on_fail` and `undo`. An unreadable source becomes the `gap`, as does one
/// that takes too long to analyse.
RecipeOutline outline_recipe(const Project& project, const std::filesystem::path& recipe,
                             const ModuleList& modules);
/// Returns the outline of the run's recipe, from the files that a resume would use; an empty one if
/// the run expects no more steps.
RecipeOutline outline_of_run(const Project& project, Store& store, const RunRow& row,
                             const RunState& state, const ModuleList& modules);
/// Returns a function for the runs of a recipe, which analyses the source when it is first called.
FindExpectedSteps expected_steps_finder(Project project, std::filesystem::path recipe,
                                        ModuleList modules);
/// Sets RunOptions::outline, for the recipe that the options name now.
void enable_outline(RunOptions& options, const ModuleList& modules);

}  // namespace runbook
