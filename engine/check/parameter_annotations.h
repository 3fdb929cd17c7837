#pragma once
// Declares a recipe's parameters to the analysis.

#include <string>
#include <vector>

#include "engine/recipe/header.h"

namespace runbook {

/// Returns the LuaCATS class `recipe.parameters`.
std::string annotations_of(const std::vector<Parameter>& parameters);

}  // namespace runbook
