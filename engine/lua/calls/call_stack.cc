#include "engine/lua/calls/call_stack.h"

#include <lua.hpp>

#include "engine/lua/registry.h"

namespace runbook::lua {

bool is_in_pcall(lua_State* L) {
  push_slot(L, kGlobals);
  lua_getfield(L, -1, "pcall");
  const int pcall = lua_gettop(L);
  bool found = false;
  lua_Debug record{};
  for (int level = 1; lua_getstack(L, level, &record) != 0; ++level) {
    lua_getinfo(L, "Sf", &record);
    const bool is_declared = std::string_view(record.source) == "=stdlib/core/declared";
    found = !is_declared && (found || lua_rawequal(L, -1, pcall) != 0);
    lua_settop(L, pcall);
  }
  lua_pop(L, 2);
  return found;
}

bool is_called_by(lua_State* L, std::string_view marker) {
  lua_Debug record{};
  for (int level = 1; lua_getstack(L, level, &record) != 0; ++level) {
    lua_getinfo(L, "Sn", &record);
    if (record.name != nullptr && record.name == marker &&
        std::string_view(record.source).starts_with("=stdlib/core/")) {
      return true;
    }
  }
  return false;
}

std::size_t declared_depth(lua_State* L) {
  std::size_t depth = 0;
  lua_Debug record{};
  for (int level = 1; lua_getstack(L, level, &record) != 0; ++level) {
    lua_getinfo(L, "S", &record);
    if (std::string_view(record.source) == "=stdlib/core/declared") {
      ++depth;
    }
  }
  return depth;
}

}  // namespace runbook::lua
