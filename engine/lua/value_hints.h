#pragma once
// Explains Lua's errors about values, such as "attempt to index field 'x' (a nil value)", with the
// fields and functions that the value has.

#include <string_view>

#include "engine/base/error.h"

struct lua_State;

namespace runbook::lua {

/// Sets the hint, and rewrites the message for a missing function. `text` is a copy of the message
/// without "file:line: ". Leaves other errors unchanged.
void explain_value(lua_State* thread, Error& error, std::string_view text);

}  // namespace runbook::lua
