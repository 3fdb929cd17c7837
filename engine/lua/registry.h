#pragma once
// Fixed places in the Lua registry, taken by State before anything else can take a number there.
// Internal to engine/lua.

#include <luajit-2.1/lua.hpp>

namespace runbook::lua {

enum RegistrySlot : int {
  kArrayMetatable = 1,
  kBigintStruct,  ///< the FFI type, see bigint.cc
  kForeign,       ///< LuaJIT's ffi: for us alone, and its types live no longer than it
  kLazyMetatable,
  kErrorMetatables,   ///< a table of them, see error_value.cc
  kGlobals,           ///< name → value: what recipes may read
  kOutputMetatable,   ///< of what a command printed, see output_text.cc
  kNullFields,        ///< table → its fields that are null, see nulls.h
  kNullsMetatable,    ///< of tables that have such fields
  kModules,           ///< name → true for a built-in module, or its Module* once it is loaded
  kUnknownMetatable,  ///< in a dry run, see unknown.h
  kRegistrySlots = kUnknownMetatable
};

/// The registry key of the table of host functions. The Loader passes it to stdlib/core, and
/// Globals fills it.
inline constexpr const char* kHostFunctions = "runbook.host";

/// Pushes the value in the slot.
inline void push_slot(lua_State* L, RegistrySlot slot) {
  lua_rawgeti(L, LUA_REGISTRYINDEX, slot);
}

/// Returns whether the value at `index` has the metatable in `slot`.
inline bool has_metatable(lua_State* L, int index, RegistrySlot slot) {
  if (lua_getmetatable(L, index) == 0) {
    return false;
  }
  push_slot(L, slot);
  const bool same = lua_rawequal(L, -1, -2) != 0;
  lua_pop(L, 2);
  return same;
}

/// Removes the value below the top if a table is on top, and returns true; else removes both, and
/// returns false.
inline bool keep_table(lua_State* L) {
  lua_remove(L, -2);
  if (lua_istable(L, -1)) {
    return true;
  }
  lua_pop(L, 1);
  return false;
}

/// Returns the index counted from the bottom of the stack, so that it holds when values are pushed.
inline int absolute(lua_State* L, int index) {
  return index > 0 || index <= LUA_REGISTRYINDEX ? index : lua_gettop(L) + index + 1;
}

}  // namespace runbook::lua
