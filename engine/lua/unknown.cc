#include "engine/lua/unknown.h"

#include <fmt/core.h>

#include <string>

#include "engine/lua/error_value.h"
#include "engine/lua/loader.h"
#include "engine/lua/nulls.h"
#include "engine/lua/registry.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

/// The tag of an unknown value. REQUIRES: the value at `index` is unknown.
Json tag_of(lua_State* L, int index) {
  lua_getfenv(L, index);
  lua_pushlstring(L, kUnknownTag.data(), kUnknownTag.size());
  lua_rawget(L, -2);
  Json tag = to_json(L, -1, "an unknown value");
  lua_pop(L, 2);
  return tag;
}

bool is_unknown(lua_State* L, int index) {
  return lua_type(L, index) == LUA_TUSERDATA && has_metatable(L, index, kUnknownMetatable);
}

[[noreturn]] void refuse_use(lua_State* L, int index, const std::string& field) {
  const std::string origin = string_field(tag_of(L, index), "origin");
  Error error(Code::unknown_in_plan, field.empty()
                                         ? fmt::format("needs {}", origin)
                                         : fmt::format("needs \"{}\" from {}", field, origin));
  error.set_position(where(L));
  throw error.with_effect(EffectDone::none);
}

/// Pushes the predicted value of the field whose key is at index 2, which may be nil. Returns false
/// if there is no prediction.
bool push_predicted_field(lua_State* L) {
  lua_getfenv(L, 1);
  const int table = lua_gettop(L);
  lua_pushvalue(L, 2);
  lua_rawget(L, table);
  if (!lua_isnil(L, -1)) {
    return true;
  }
  if (!push_null_fields(L, table)) {
    return false;
  }
  lua_pushvalue(L, 2);
  lua_rawget(L, -2);
  const bool is_absent = !lua_isnil(L, -1);
  lua_pushnil(L);
  return is_absent;
}

int read_unknown_field(lua_State* L) {
  if (!push_predicted_field(L)) {
    refuse_use(L, 1, lua_type(L, 2) == LUA_TSTRING ? text_at(L, 2) : std::string());
  }
  const Json tag = tag_of(L, 1);
  if (tag.value("guess", false) && !lua_isnil(L, -1)) {
    State::of(L).hooks().guess_used(string_field(tag, "origin"));
  }
  return 1;
}

int assign_unknown_field(lua_State* L) {
  if (!tag_of(L, 1).value("table", false)) {
    refuse_use(L, 1, {});
  }
  lua_getfenv(L, 1);
  lua_pushvalue(L, 2);
  if (lua_isnil(L, 3)) {
    add_null_field(L);
  } else {
    lua_pushvalue(L, 3);
    lua_rawset(L, -3);
  }
  return 0;
}

int require_known_arguments(lua_State* L) {
  for (int index = 1; index <= lua_gettop(L); ++index) {
    require_known(L, index);
  }
  return 0;
}

/// type(value). A partial result is known to be a table.
int type_of_known(lua_State* L) {
  luaL_checkany(L, 1);
  if (is_unknown(L, 1) && tag_of(L, 1).value("table", false)) {
    lua_pushliteral(L, "table");
  } else {
    require_known(L, 1);
    lua_pushstring(L, luaL_typename(L, 1));
  }
  return 1;
}

/// Returns the writable table behind a read-only library such as `string`.
int writable_library(lua_State* L) {
  return push_viewed(L, 1) ? 1 : 0;
}

}  // namespace

void enable_unknown_values(State& state) {
  lua_State* L = state.main();
  push_slot(L, kUnknownMetatable);
  lua_pushcfunction(L, guarded<read_unknown_field>);
  lua_setfield(L, -2, "__index");
  lua_pushcfunction(L, guarded<assign_unknown_field>);
  lua_setfield(L, -2, "__newindex");
  for (const char* event : {"__add", "__sub", "__mul", "__div", "__mod", "__pow", "__unm",
                            "__concat", "__len", "__lt", "__le", "__call", "__tostring"}) {
    lua_pushcfunction(L, guarded<require_known_arguments>);
    lua_setfield(L, -2, event);
  }
  lua_pop(L, 1);
  push_slot(L, kGlobals);
  lua_pushcfunction(L, guarded<require_known_arguments>);
  lua_pushcfunction(L, guarded<type_of_known>);
  lua_pushcfunction(L, writable_library);
  lua_pushstring(L, code_text(Code::unknown_in_plan).c_str());
  run_stdlib(state, "core/unknown", 5);
  lua_pop(L, 1);
}

void make_unknown(lua_State* L) {
  lua_newuserdata(L, 0);
  lua_insert(L, -2);
  lua_setfenv(L, -2);
  push_slot(L, kUnknownMetatable);
  lua_setmetatable(L, -2);
}

bool push_unknown_table(lua_State* L, int index) {
  if (!is_unknown(L, index)) {
    return false;
  }
  lua_getfenv(L, index);
  return true;
}

void require_known(lua_State* L, int index) {
  if (is_unknown(L, index)) {
    refuse_use(L, absolute(L, index), {});
  }
}

}  // namespace runbook::lua
