#pragma once
// step, group, each, parallel, wait_until, sleep.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Returns the functions that these words of a recipe call.
std::vector<HostFunction> step_functions();

}  // namespace runbook::lua
