#pragma once
// Bigints in Lua: the global `bigint`, its operators and methods. Internal to engine/lua.

#include <optional>

#include "engine/base/numbers/bigint.h"

struct lua_State;

namespace runbook::lua {

/// Pushes the number as a bigint.
void push_bigint(lua_State* L, const Bigint& value);
/// Returns the bigint at `index`; nullopt if the value is none.
std::optional<Bigint> to_bigint(lua_State* L, int index);

/// Serves the global bigint(value, unit?): makes a bigint of a bigint, a whole number or text.
/// `unit` is a name or a number of decimals. Throws Error(bigint_invalid | bigint_arithmetic): Lua
/// gets it as guarded<make_bigint>.
int make_bigint(lua_State* L);

/// Makes bigints known to a new Lua. Called once, by State.
void register_bigint(lua_State* L);

}  // namespace runbook::lua
