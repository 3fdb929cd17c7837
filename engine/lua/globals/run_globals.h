#pragma once
// recipe, target, setup, output, attach, note, log, fail, skip, finally, on_fail, situation.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Returns the functions that these words of a recipe call.
std::vector<HostFunction> run_functions();

}  // namespace runbook::lua
