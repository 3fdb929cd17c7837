#pragma once
// The steps of a recipe, as far as the checker can find them without running it.

#include <filesystem>
#include <string>
#include <vector>

#include "engine/module/module_list.h"
#include "engine/recipe/project.h"

namespace runbook {

struct RecipeOutline {
  struct Step {
    std::string path{};      ///< with "…" for each computed part
    std::string title{};     ///< the same path with titles
    std::string function{};  ///< the one that creates it, such as "gate"
    std::string site{};      ///< "file:line"
  };
  std::vector<Step> steps{};  ///< in the order of execution, including those of called recipes
  std::string gap{};          ///< why there may be other steps; empty if there are none
};

/// Leaves out `finally`, `on_fail` and `undo`. An unreadable source becomes the `gap`.
RecipeOutline outline_recipe(const Project& project, const std::filesystem::path& recipe,
                             const ModuleList& modules);

}  // namespace runbook
