#pragma once
// run_recipe(), and the globals that behave differently inside a called recipe.

#include <vector>

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

std::vector<HostFunction> child_functions();

/// Returns the result of recipe{} in a called recipe. Throws Error(recipe_too_late).
Json child_parameters(ChildRecipe& recipe);
/// Merges `values` into the outputs that run_recipe() will return.
void set_child_outputs(Session& session, const ChildRecipe& recipe, const Json& values);
/// Registers a `finally` function of globals.caller. Throws Error(wrong_place).
void add_child_finally(Globals& globals, Ref function);
/// Registers an `on_fail` function of globals.caller. Throws Error(wrong_place).
void add_child_on_fail(Globals& globals, Ref function);

}  // namespace runbook::lua
