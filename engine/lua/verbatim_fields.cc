#include "engine/lua/verbatim_fields.h"

#include <map>
#include <string>

#include <lua.hpp>

#include "engine/base/verbatim_scalar.h"
#include "engine/lua/markers.h"
#include "engine/lua/registry.h"
#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

/// The registry key of a weak table that has a record for each decoded table with such strings. The
/// record of an object maps keys to strings. That of a list counts each string, so items may move.
constexpr const char* kVerbatimRecords = "runbook.verbatim_fields";

void push_verbatim_record(lua_State* L, int table) {
  if (luaL_newmetatable(L, kVerbatimRecords) != 0) {
    lua_createtable(L, 0, 1);
    lua_pushliteral(L, "k");
    lua_setfield(L, -2, "__mode");
    lua_setmetatable(L, -2);
  }
  lua_pushvalue(L, table);
  lua_rawget(L, -2);
  if (lua_isnil(L, -1)) {
    lua_pop(L, 1);
    lua_newtable(L);
    lua_pushvalue(L, table);
    lua_pushvalue(L, -2);
    lua_rawset(L, -4);
  }
  lua_remove(L, -2);
}

void push_entry(lua_State* L, int table, const std::string& key) {
  lua_pushlstring(L, key.data(), key.size());
  lua_rawget(L, table);
}

void restore_object_fields(lua_State* L, int record, Json& object) {
  for (auto& [key, field] : object.get_ref<Json::object_t&>()) {
    push_entry(L, record, key);
    if (lua_type(L, -1) == LUA_TSTRING && field == text_at(L, -1)) {
      field = verbatim_scalar(text_at(L, -1));
    }
    lua_pop(L, 1);
  }
}

/// If a list has more equal strings than were noted, some were in quotes, and all of them get
/// quotes.
void restore_list_items(lua_State* L, int record, Json& list) {
  std::map<std::string, lua_Integer> counts;
  for (const Json& item : list) {
    if (item.is_string()) {
      ++counts[item.get<std::string>()];
    }
  }
  for (Json& item : list) {
    if (item.is_string()) {
      const std::string text = item.get<std::string>();
      push_entry(L, record, text);
      if (counts.at(text) <= lua_tointeger(L, -1)) {
        item = verbatim_scalar(text);
      }
      lua_pop(L, 1);
    }
  }
}

/// Restores the table on top of the stack, and pops it.
void restore_table(lua_State* L, int records, Json& value) {
  luaL_checkstack(L, 6, "value");
  const int top = lua_gettop(L) - 1;
  if (lua_istable(L, -1)) {
    push_viewed(L, top + 1);
    const int table = lua_gettop(L);
    lua_pushvalue(L, table);
    lua_rawget(L, records);
    if (lua_istable(L, -1)) {
      (value.is_array() ? restore_list_items : restore_object_fields)(L, table + 1, value);
    }
    int number = 1;
    for (auto item = value.begin(); item != value.end(); ++item, ++number) {
      if (!item->is_structured()) {
        continue;
      }
      if (value.is_array()) {
        lua_rawgeti(L, table, number);
      } else {
        push_entry(L, table, item.key());
      }
      restore_table(L, records, *item);
    }
  }
  lua_settop(L, top);
}

}  // namespace

void note_verbatim_field(lua_State* L, bool is_list) {
  luaL_checkstack(L, 6, "value");
  const int text = lua_gettop(L);
  const int key = is_list ? text : text - 1;
  push_verbatim_record(L, key - 1);
  lua_pushvalue(L, key);
  lua_pushvalue(L, text);
  if (is_list) {
    lua_rawget(L, -3);
    const lua_Integer count = lua_tointeger(L, -1);
    lua_pop(L, 1);
    lua_pushinteger(L, count + 1);
  }
  lua_rawset(L, -3);
  lua_pop(L, 1);
}

void forget_verbatim_field(lua_State* L) {
  luaL_checkstack(L, 6, "value");
  const int key = lua_gettop(L);
  push_verbatim_record(L, key - 1);
  lua_pushvalue(L, key);
  lua_rawget(L, key + 1);
  if (!lua_isnil(L, -1)) {
    lua_pushvalue(L, key);
    lua_pushnil(L);
    lua_rawset(L, key + 1);
  }
  lua_settop(L, key);
}

void restore_verbatim_fields(lua_State* L, int index, Json& value) {
  index = absolute(L, index);
  luaL_checkstack(L, 2, "value");
  lua_getfield(L, LUA_REGISTRYINDEX, kVerbatimRecords);
  if (lua_istable(L, -1) && value.is_structured()) {
    lua_pushvalue(L, index);
    restore_table(L, lua_gettop(L) - 1, value);
  }
  lua_pop(L, 1);
}

}  // namespace runbook::lua
