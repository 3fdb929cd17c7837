#pragma once
// Collects the source of a recipe and of its libraries, for analyses that need only the syntax.

#include <filesystem>

#include "engine/check/analyser.h"

namespace runbook {

/// Returns the source of the recipe and of every library that it requires, directly or not. Throws
/// as read_file() does. REQUIRES: absolute `root` and `recipe`.
ProgramText recipe_sources(const std::filesystem::path& root, const std::filesystem::path& recipe);

/// Returns false if the program certainly calls no recipe.
bool mentions_run_recipe(const ProgramText& program);

}  // namespace runbook
