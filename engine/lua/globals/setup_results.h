#pragma once
// The results of a resumed session's `setup` calls outside steps, for the comparison of an edited
// recipe. They stay in the Lua registry.

#include <optional>
#include <string>

#include <lua.hpp>

#include "engine/base/json.h"
#include "engine/lua/values.h"

namespace runbook::lua {

inline void push_setup_results(lua_State* L, const std::string& scope) {
  luaL_newmetatable(L, ("runbook.setup " + scope).c_str());
}

inline void keep_setup_result(lua_State* L, const std::string& scope, const Json& result) {
  push_setup_results(L, scope);
  push(L, result);
  lua_rawseti(L, -2, static_cast<int>(lua_objlen(L, -2)) + 1);
  lua_pop(L, 1);
}

/// `position` counts the calls in the scope from 1.
inline std::optional<Json> kept_setup_result(lua_State* L, const std::string& scope, int position) {
  push_setup_results(L, scope);
  lua_rawgeti(L, -1, position);
  std::optional<Json> result;
  if (!lua_isnil(L, -1)) {
    result = to_json_keeping_unknown(L, lua_gettop(L), "setup");
  }
  lua_pop(L, 2);
  return result;
}

}  // namespace runbook::lua
