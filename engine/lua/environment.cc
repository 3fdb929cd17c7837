// An environment is an empty table, like the sandbox's globals, so that every assignment is
// rejected. Its metatable's __index has the replaced globals, and falls back to the sandbox's.

#include "engine/lua/environment.h"

#include "engine/lua/base_functions.h"
#include "engine/lua/error_value.h"
#include "engine/lua/registry.h"
#include "engine/lua/state.h"

namespace runbook::lua {
namespace {

constexpr const char* kEnvironments = "runbook environments";  // in the registry; weak values
constexpr const char* kNullRule = "hides_null_fields";         // in an environment's metatable

void push_environments(lua_State* L) {
  if (luaL_newmetatable(L, kEnvironments) != 0) {
    lua_createtable(L, 0, 1);
    lua_pushliteral(L, "v");
    lua_setfield(L, -2, "__mode");
    lua_setmetatable(L, -2);
  }
}

/// load(text, name?) for the environment in upvalue 1.
int load_in_environment(lua_State* L) {
  const int results = load_text(L);
  if (results == 1) {
    lua_pushvalue(L, lua_upvalueindex(1));
    lua_setfenv(L, -2);
  }
  return results;
}

}  // namespace

Environment::Environment(State& state) : state_(state) {
  lua_State* L = state.main();
  lua_newtable(L);
  const int table = lua_gettop(L);
  table_ = Ref(L, L, table);

  lua_newtable(L);  // the metatable
  luaL_getmetafield(L, LUA_GLOBALSINDEX, "__newindex");
  lua_setfield(L, -2, "__newindex");
  lua_newtable(L);  // the replaced globals
  lua_createtable(L, 0, 1);
  push_slot(L, kGlobals);
  lua_setfield(L, -2, "__index");
  lua_setmetatable(L, -2);
  lua_setfield(L, -2, "__index");
  lua_setmetatable(L, table);

  push_environments(L);
  lua_pushlightuserdata(L, this);
  lua_pushvalue(L, table);
  lua_rawset(L, -3);
  lua_pop(L, 1);

  lua_pushcclosure(L, guarded<load_in_environment>, 1);
  set("load");
}

void Environment::push(lua_State* L) const {
  push_environments(L);
  lua_pushlightuserdata(L, const_cast<Environment*>(this));
  lua_rawget(L, -2);
  lua_remove(L, -2);
  RB_CHECK(lua_istable(L, -1));
}

void Environment::set(const char* name) {
  lua_State* L = state_.main();
  push(L);
  luaL_getmetafield(L, -1, "__index");
  lua_pushvalue(L, -3);
  lua_setfield(L, -2, name);
  lua_pop(L, 3);
}

void Environment::apply(lua_State* L) const {
  push(L);
  lua_setfenv(L, -2);
}

void Environment::hide_null_fields(bool hide) {
  lua_State* L = state_.main();
  push(L);
  lua_getmetatable(L, -1);
  lua_pushboolean(L, hide ? 1 : 0);
  lua_setfield(L, -2, kNullRule);
  lua_pop(L, 2);
}

std::optional<bool> own_null_rule(lua_State* L, int index) {
  const int top = lua_gettop(L);
  std::optional<bool> rule;
  lua_getfenv(L, index);
  if (luaL_getmetafield(L, -1, kNullRule) != 0) {
    rule = lua_toboolean(L, -1) != 0;
  }
  lua_settop(L, top);
  return rule;
}

}  // namespace runbook::lua
