#pragma once
// A list of which only some items have names, such as the arguments of a contract's event. A table
// cannot mix items and fields, so reading one of those names is an error instead of nil. The stored
// form is {"$list": {"names": […], "values": […]}}, with "" for an item without a name.

#include <string>
#include <string_view>

#include <luajit-2.1/lua.hpp>

#include "engine/base/error.h"
#include "engine/lua/error_value.h"
#include "engine/lua/registry.h"
#include "engine/lua/values.h"

namespace runbook::lua {

inline constexpr std::string_view kNamedListTag = "$list";

/// Pushes the names of the table at `index`. Returns false, and pushes nothing, if it has none.
inline bool push_item_names(lua_State* L, int index) {
  return luaL_getmetafield(L, index, "__item_names") != 0;
}

/// The __index of such a list.
inline int reject_item_name(lua_State* L) {
  const std::string key = lua_type(L, 2) == LUA_TSTRING ? text_at(L, 2) : std::string();
  if (key.empty() || !push_item_names(L, 1)) {
    return 0;
  }
  for (int position = 1; position <= static_cast<int>(lua_objlen(L, 3)); ++position) {
    lua_rawgeti(L, 3, position);
    if (text_at(L, -1) == key) {
      refuse(Code::lua_error,
             located(L, "\"" + key + "\" cannot be read by name: this value is a list, because " +
                            "not all of its items have unique names"),
             "read it as [" + std::to_string(position) + "], or name every argument in the ABI");
    }
    lua_pop(L, 1);
  }
  return 0;
}

/// Replaces the table on top, which was built from the stored form, with the list. Returns false if
/// it does not have that form.
inline bool make_named_list(lua_State* L) {
  const int tag = lua_gettop(L);
  lua_getfield(L, tag, kNamedListTag.data());
  if (!lua_istable(L, -1)) {
    return false;
  }
  lua_getfield(L, tag + 1, "values");
  lua_createtable(L, 0, 2);
  lua_getfield(L, tag + 1, "names");
  if (!lua_istable(L, -1) || !lua_istable(L, tag + 2)) {
    return false;
  }
  lua_setfield(L, -2, "__item_names");
  lua_pushcfunction(L, guarded<reject_item_name>);
  lua_setfield(L, -2, "__index");
  lua_setmetatable(L, tag + 2);
  lua_replace(L, tag);
  lua_settop(L, tag);
  return true;
}

}  // namespace runbook::lua
