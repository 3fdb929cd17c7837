#pragma once
// The host functions of stdlib/core/handles.lua and tool_settings.lua. Recipes cannot call them.

#include <vector>

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

std::vector<HostFunction> handle_functions();

}  // namespace runbook::lua
