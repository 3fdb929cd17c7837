#include "engine/lua/nulls.h"

#include <string_view>

#include "engine/base/error.h"
#include "engine/lua/environment.h"
#include "engine/lua/error_value.h"
#include "engine/lua/markers.h"
#include "engine/lua/output_text.h"
#include "engine/lua/registry.h"
#include "engine/lua/state.h"

namespace runbook::lua {
namespace {

/// Returns whether the innermost Lua function reads null fields as `data.null`. Our own Lua, which
/// is named like "=terraform", never does; text that a recipe loads is named "=(load)".
bool shows_nulls(lua_State* L) {
  const bool run_hides_them = State::of(L).hides_null_fields();
  lua_Debug record{};
  for (int level = 0; lua_getstack(L, level, &record) != 0; ++level) {
    lua_getinfo(L, "Sf", &record);
    const std::optional<bool> recipe_hides_them = own_null_rule(L, -1);
    lua_pop(L, 1);
    const std::string_view source = record.source;
    if (source != "=[C]") {
      const bool is_of_project = !source.starts_with('=') || source.starts_with("=(load)");
      return is_of_project && !recipe_hides_them.value_or(run_hides_them);
    }
  }
  return !run_hides_them;
}

/// A result can explain, in its table `unreadable_fields`, why a null field has no value.
void reject_unreadable_field(lua_State* L) {
  lua_pushliteral(L, "unreadable_fields");
  lua_rawget(L, 1);
  if (lua_istable(L, -1)) {
    lua_pushvalue(L, 2);
    lua_rawget(L, -2);
    if (lua_type(L, -1) == LUA_TSTRING && are_output_reads_checked(L)) {
      refuse(Code::output_incomplete, lua_tostring(L, -1),
             "use the response's raw body: result.body, or result.base64 if it is not UTF-8 text");
    }
  }
  lua_settop(L, 2);
}

int read(lua_State* L) {
  reject_unreadable_field(L);
  push_absent_field(L);
  return 1;
}

int assign(lua_State* L) {
  drop_null_field(L, 1, 2);
  lua_settop(L, 3);
  lua_rawset(L, 1);
  return 0;
}

}  // namespace

void register_nulls(lua_State* L) {
  push_slot(L, kNullFields);  // by table; those that nobody else knows are forgotten
  lua_createtable(L, 0, 1);
  lua_pushliteral(L, "k");
  lua_setfield(L, -2, "__mode");
  lua_setmetatable(L, -2);
  lua_pop(L, 1);
  push_slot(L, kNullsMetatable);
  lua_pushcfunction(L, assign);
  lua_setfield(L, -2, "__newindex");
  lua_pushcfunction(L, guarded<read>);
  lua_setfield(L, -2, "__index");
  lua_pop(L, 1);
}

void add_null_field(lua_State* L) {
  const int key = lua_gettop(L);
  const int table = key - 1;
  lua_pushvalue(L, key);
  lua_pushnil(L);
  lua_rawset(L, table);  // JSON may name a field twice: the last one counts
  if (!push_null_fields(L, table)) {
    lua_newtable(L);
    push_slot(L, kNullFields);
    lua_pushvalue(L, table);
    lua_pushvalue(L, -3);
    lua_rawset(L, -3);
    lua_pop(L, 1);
  }
  lua_pushvalue(L, key);
  lua_pushboolean(L, 1);
  lua_rawset(L, -3);
  lua_settop(L, table);
}

void drop_null_field(lua_State* L, int table, int key) {
  if (push_null_fields(L, table)) {
    lua_pushvalue(L, key);
    lua_pushnil(L);
    lua_rawset(L, -3);
    lua_pop(L, 1);
  }
}

bool drop_assigned_null_fields(lua_State* L) {
  const int table = lua_gettop(L);
  bool has_null = false;
  if (push_null_fields(L, table)) {
    for (lua_pushnil(L); lua_next(L, table + 1) != 0; lua_pop(L, 2)) {
      lua_pushvalue(L, table + 2);
      lua_rawget(L, table);
      if (lua_isnil(L, -1)) {
        has_null = true;
      } else {
        drop_null_field(L, table, table + 2);
      }
    }
  }
  lua_settop(L, table);
  return has_null;
}

bool push_null_fields(lua_State* L, int index) {
  index = absolute(L, index);
  push_slot(L, kNullFields);
  lua_pushvalue(L, index);
  lua_rawget(L, -2);
  return keep_table(L);
}

void push_absent_field(lua_State* L) {
  if (!push_null_fields(L, 1)) {
    lua_pushnil(L);
    return;
  }
  lua_pushvalue(L, 2);
  lua_rawget(L, -2);
  const bool is_null = !lua_isnil(L, -1);
  lua_pop(L, 2);
  if (is_null && shows_nulls(L)) {
    push_null(L);
  } else {
    lua_pushnil(L);
  }
}

void keep_null_fields(lua_State* L, int index) {
  index = absolute(L, index);
  if (!shows_nulls(L) || !push_null_fields(L, index)) {
    return;
  }
  lua_pushnil(L);
  while (lua_next(L, -2) != 0) {
    lua_pop(L, 1);
    lua_pushvalue(L, -1);
    lua_rawget(L, index);
    const bool is_assigned = !lua_isnil(L, -1);
    lua_pop(L, 1);
    if (!is_assigned) {
      lua_pushvalue(L, -1);
      push_null(L);
      lua_rawset(L, index);
    }
  }
  lua_pop(L, 1);
}

}  // namespace runbook::lua
