#pragma once
// The text that print() and log() show for a value. Internal to engine/lua.

#include <string>

struct lua_State;

namespace runbook::lua {

/// Returns the value as tostring() does, but a table as one line of Lua. Credentials in a table are
/// masked, and "…" marks what exceeds the size limits. REQUIRES: `index` is positive.
std::string shown_value(lua_State* L, int index);

}  // namespace runbook::lua
