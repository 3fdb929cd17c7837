#pragma once
// The global `setup`, whose function runs in every session and must have no side effects.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// setup(function)
int global_setup(Globals& globals, lua_State* L);

}  // namespace runbook::lua
