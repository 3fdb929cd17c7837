#pragma once
// A module may withhold fields of a result. Its __index rejects a read of such a field, but `pairs`
// and the conversion to data would leave the field out silently. The metatable therefore also has
// `__incomplete = { message, hint }`, which those operations raise.

#include <string>

#include <lua.hpp>

#include "engine/base/error.h"
#include "engine/lua/values.h"

namespace runbook::lua {

/// Throws Error(output_incomplete) if the table at `index` has withheld fields.
inline void require_complete_table(lua_State* L, int index) {
  if (luaL_getmetafield(L, index, "__incomplete") == 0) {
    return;
  }
  luaL_checktype(L, -1, LUA_TTABLE);
  lua_rawgeti(L, -1, 1);
  lua_rawgeti(L, -2, 2);
  const std::string message = text_at(L, -2);
  const std::string hint = text_at(L, -1);
  lua_pop(L, 3);
  refuse(Code::output_incomplete, message, hint);
}

}  // namespace runbook::lua
