#pragma once
// Warns of a corrected file that `setup` reads again. That is no stop, because recipes use `setup`
// to get fresh values.

#include <string>

#include "engine/step/session.h"

struct lua_State;

namespace runbook::lua {

/// Marks the start or end of a `setup` outside steps that the recipe has defined, and not a module.
void set_in_recipe_setup(lua_State* L, bool is_inside);
bool is_in_recipe_setup(lua_State* L);

/// Records the state of a project file that such a `setup` is about to read. Warns if
/// steps have finished since an earlier read, and the file was changed after the last step acted.
void track_setup_input(Session& session, const std::string& path);

}  // namespace runbook::lua
