#pragma once
// Registers the functions that run when a session fails.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// on_fail([options,] function)
int global_on_fail(Globals& globals, lua_State* L);

}  // namespace runbook::lua
