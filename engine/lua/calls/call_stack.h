#pragma once
// What the Lua stack shows about the caller of a primitive.

#include <string_view>

struct lua_State;

namespace runbook::lua {

/// Returns whether the call is inside a pcall of the recipe. A pcall inside a Lua module does not
/// count, because it only rewords the error.
bool is_in_pcall(lua_State* L);

/// Returns whether a function of stdlib/core with this name is on the stack.
bool is_called_by(lua_State* L, std::string_view marker);

}  // namespace runbook::lua
