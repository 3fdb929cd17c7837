#pragma once
// Finds a local variable in the function that has failed. LuaJIT keeps the values of that frame,
// but loses its program counter, so lua_getlocal() cannot name them.

#include <string_view>

struct lua_State;

namespace runbook::lua {

/// Returns the number that lua_getlocal() takes for the variable `name` at this line of the Lua
/// function on top of the stack. Returns 0 if there is none, and -1 if the line has several.
int find_local_slot(lua_State* L, std::string_view name, int line);

}  // namespace runbook::lua
