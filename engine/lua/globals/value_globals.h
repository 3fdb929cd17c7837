#pragma once
// now, random, uuid, env, secret.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Returns the functions that these words of a recipe call.
std::vector<HostFunction> value_functions();

}  // namespace runbook::lua
