#pragma once
// gate, ask, manual.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Returns the functions that these words of a recipe call.
std::vector<HostFunction> question_functions();

}  // namespace runbook::lua
