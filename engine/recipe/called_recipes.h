#pragma once
// Finds the recipes that a recipe calls with run_recipe(), with or without a run.

#include <filesystem>
#include <string>
#include <vector>

#include "engine/recipe/project.h"

namespace runbook {

/// Returns the file that run_recipe(name) means in the recipe `caller`: one next to it, else as
/// find_recipe() does. Both paths are absolute. Throws Error(recipe_not_found).
std::filesystem::path find_called_recipe(const Project& project,
                                         const std::filesystem::path& caller,
                                         const std::string& name, const ModuleList& modules);

struct CalledRecipes {
  /// The recipes that are called by a literal name, directly or through others, each once.
  std::vector<std::filesystem::path> files;
  /// The text of the recipe, of those recipes, and of the libraries that any of them requires.
  std::vector<std::string> sources;
  bool is_complete = true;  ///< false: a name is computed, or names no recipe
};

/// Follows the calls in the recipe's text and in its libraries. Throws as read_file() does.
CalledRecipes called_recipes(const Project& project, const std::filesystem::path& recipe,
                             const ModuleList& modules);

}  // namespace runbook
