#pragma once
// What the Lua stack shows about the caller of a primitive.

#include <cstddef>
#include <string_view>

struct lua_State;

namespace runbook::lua {

/// Returns whether the call is inside a pcall of the recipe. A pcall inside a Lua module does not
/// count, because it only rewords the error.
bool is_in_pcall(lua_State* L);

/// Returns whether a function of stdlib/core with this name is on the stack.
bool is_called_by(lua_State* L, std::string_view marker);

/// Returns how many functions in Lua are on the stack: core/declared.lua wraps each of them.
std::size_t declared_depth(lua_State* L);

}  // namespace runbook::lua
