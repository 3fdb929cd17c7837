#include "engine/lua/output_text.h"

#include <fmt/core.h>

#include <array>
#include <string>
#include <string_view>

#include <lua.hpp>

#include "engine/base/error.h"
#include "engine/lua/error_value.h"
#include "engine/lua/nulls.h"
#include "engine/lua/registry.h"

namespace runbook::lua {
namespace {

constexpr std::array kWatchedFields{"stdout",    "stderr",   "text",        "value",
                                    "truncated", "replaced", "stdout_state"};
constexpr std::string_view kReplacement = "\xEF\xBF\xBD";
constexpr int kUseFlagIndex = 1;  // in the table with the watched fields

char watched_key = 0;     // of the table with the watched fields, in a result
char suspended_key = 0;   // in the registry: the flag of check_output_reads()
char uncaptured_key = 0;  // in the registry: the results of interactive commands, as weak keys

void push_raw_field(lua_State* L, int table, const char* name) {
  lua_pushstring(L, name);
  lua_rawget(L, table);
}

/// The view is valid while the table has the field. It is empty unless the field is a string.
std::string_view raw_string_field(lua_State* L, int table, const char* name) {
  push_raw_field(L, table, name);
  std::size_t length = 0;
  const char* bytes = lua_type(L, -1) == LUA_TSTRING ? lua_tolstring(L, -1, &length) : "";
  lua_pop(L, 1);
  return {bytes, length};
}

bool has_raw_flag(lua_State* L, int table, const char* name) {
  push_raw_field(L, table, name);
  const bool is_set = lua_toboolean(L, -1) != 0;
  lua_pop(L, 1);
  return is_set;
}

std::string_view trimmed_stdout(lua_State* L, int table) {
  std::string_view text = raw_string_field(L, table, "stdout");
  if (text.ends_with('\n')) {
    text.remove_suffix(text.ends_with("\r\n") ? 2 : 1);
  }
  return text;
}

void push_uncaptured_results(lua_State* L) {
  luaL_checkstack(L, 4, "value");
  lua_pushlightuserdata(L, &uncaptured_key);
  lua_rawget(L, LUA_REGISTRYINDEX);
}

/// That state is not for recipes, so it moves from the result into the registry.
void hide_uncaptured_state(lua_State* L, int result) {
  if (raw_string_field(L, result, "stdout_state") != kUncaptured) {
    return;
  }
  push_uncaptured_results(L);
  lua_pushvalue(L, result);
  lua_pushboolean(L, 1);
  lua_rawset(L, -3);
  lua_pop(L, 1);
  lua_pushliteral(L, "stdout_state");
  lua_pushnil(L);
  lua_rawset(L, result);
}

bool is_uncaptured(lua_State* L, int result) {
  push_uncaptured_results(L);
  lua_pushvalue(L, result);
  lua_rawget(L, -2);
  const bool is_listed = !lua_isnil(L, -1);
  lua_pop(L, 2);
  return is_listed;
}

/// Returns the flag that applies to stdout, or an empty string. `table` has the result's fields.
std::string flag_of_stdout(lua_State* L, int result, int table) {
  if (is_uncaptured(L, result)) {
    return kUncaptured;
  }
  if (const std::string_view state = raw_string_field(L, table, "stdout_state"); !state.empty()) {
    return std::string(state == "complete" ? "" : state);
  }
  // Mocks, and the journals of earlier versions, do not name the stream.
  const std::string_view out = raw_string_field(L, table, "stdout");
  if (has_raw_flag(L, table, "truncated") &&
      out.size() >= raw_string_field(L, table, "stderr").size()) {
    return "truncated";
  }
  if (has_raw_flag(L, table, "replaced") && out.find(kReplacement) != std::string_view::npos) {
    return "replaced";
  }
  return {};
}

/// Returns the same for stderr. A result has one flag for both streams.
std::string flag_of_stderr(lua_State* L, int result, int table) {
  const std::string of_stdout = flag_of_stdout(L, result, table);
  if (of_stdout == kUncaptured) {
    return kUncaptured;
  }
  // The streams have the same limit, so a much shorter one has not reached it.
  const std::string_view err = raw_string_field(L, table, "stderr");
  if (has_raw_flag(L, table, "truncated") &&
      (of_stdout != "truncated" || err.size() > raw_string_field(L, table, "stdout").size() / 2)) {
    return "truncated";
  }
  const bool has_replacement = err.find(kReplacement) != std::string_view::npos;
  return has_raw_flag(L, table, "replaced") && has_replacement ? "replaced" : "";
}

void move_watched_fields(lua_State* L, int from, int to) {
  for (const char* name : kWatchedFields) {
    lua_pushstring(L, name);
    push_raw_field(L, from, name);
    lua_rawset(L, to);
    lua_pushstring(L, name);
    lua_pushnil(L);
    lua_rawset(L, from);
  }
}

/// Pushes the table with a result's watched fields, or nil. Returns whether there is one.
bool push_watched_fields(lua_State* L, int result) {
  lua_pushlightuserdata(L, &watched_key);
  lua_rawget(L, result);
  return lua_istable(L, -1);
}

void start_watching(lua_State* L, int result) {
  luaL_checkstack(L, 5, "value");
  lua_pushlightuserdata(L, &watched_key);
  lua_newtable(L);
  move_watched_fields(L, result, lua_gettop(L));
  lua_rawset(L, result);
}

void note_stdout_use(lua_State* L, int result) {
  if (bool* is_used = take_stdout_flag(L, result)) {
    *is_used = true;
  }
}

/// A built-in module that inspects a result does not do so on the recipe's behalf.
bool is_indexed_by_project(lua_State* L) {
  lua_Debug record{};
  for (int level = 1; lua_getstack(L, level, &record) != 0; ++level) {
    lua_getinfo(L, "S", &record);
    if (std::string_view(record.source) != "=[C]") {
      return record.source[0] == '@';
    }
  }
  return false;
}

/// Returns whether `value` has all of the output, as it does with the option `bytes`.
bool has_exact_value(lua_State* L, int fields, const std::string& flag) {
  const std::string_view value = raw_string_field(L, fields, "value");
  return flag == "replaced" && !value.empty() && value.find(kReplacement) == std::string_view::npos;
}

/// Notes the test of a flag in the result itself, so that a step can return it with the result.
void accept_loss(lua_State* L, int result, int fields, std::string_view key) {
  for (const char* flag : {"truncated", "replaced"}) {
    if ((key == flag || key == "stdout_state") && has_raw_flag(L, fields, flag)) {
      lua_pushfstring(L, "%s_accepted", flag);
      lua_pushboolean(L, 1);
      lua_rawset(L, result);
    }
  }
}

[[noreturn]] void reject_incomplete_stream(const std::string& flag, bool is_stderr) {
  if (flag == kUncaptured) {
    refuse(Code::output_incomplete,
           "the output of a command with interactive = true is not captured, so it is always empty",
           "redirect it to a file in the command, and use fs.read");
  }
  const bool is_truncated = flag == "truncated";
  refuse(Code::output_incomplete,
         fmt::format("the recipe reads {} that {}", is_stderr ? "stderr" : "stdout",
                     is_truncated ? "was truncated" : "is not UTF-8 text, so bytes were replaced"),
         fmt::format("{} and use that file instead{}. To accept the loss, test result.{} first",
                     is_stderr ? "redirect that command's stderr to a file,"
                               : "give that command stdout_file = PATH",
                     is_truncated ? ", or set reads = true (64 MiB) if it only reads" : "", flag));
}

void check_access(lua_State* L, int result, int fields, std::string_view key) {
  if (key == "truncated" || key == "replaced" || key == "stdout_state") {
    if (is_indexed_by_project(L)) {
      accept_loss(L, result, fields, key);
    }
    return;
  }
  const bool is_stderr = key == "stderr";
  if (!is_stderr && key != "stdout" && key != "text" && key != "value") {
    return;
  }
  const std::string flag =
      is_stderr ? flag_of_stderr(L, result, fields) : flag_of_stdout(L, result, fields);
  if (flag.empty() || !are_output_reads_checked(L) || !is_indexed_by_project(L) ||
      has_raw_flag(L, result, (flag + "_accepted").c_str()) ||
      (key == "value" && (flag == "redirected" || has_exact_value(L, fields, flag)))) {
    return;
  }
  if (flag == "redirected") {
    refuse(Code::output_incomplete,
           fmt::format("the result has no {}, because stdout_file received the output", key),
           "remove this use of the result, or read the file; then runbook resume");
  }
  reject_incomplete_stream(flag, is_stderr);
}

int output_index(lua_State* L) {
  const std::string_view key = lua_type(L, 2) == LUA_TSTRING ? lua_tostring(L, 2) : "";
  int fields = 1;
  if (push_watched_fields(L, 1)) {
    fields = lua_gettop(L);
    if (key == "stdout" || key == "text" || key == "value") {
      note_stdout_use(L, 1);
    }
    check_access(L, 1, fields, key);
    push_raw_field(L, fields, key.data());
    if (!lua_isnil(L, -1)) {
      return 1;
    }
  }
  if (key == "text") {
    const std::string_view text = trimmed_stdout(L, fields);
    lua_pushlstring(L, text.data(), text.size());
  } else {
    push_absent_field(L);
  }
  return 1;
}

int output_newindex(lua_State* L) {
  bool* is_used = take_stdout_flag(L, 1);
  const bool was_watched = unwatch_output(L, 1);
  const bool replaces_stdout =
      lua_type(L, 2) == LUA_TSTRING && std::string_view(lua_tostring(L, 2)) == "stdout";
  drop_null_field(L, 1, 2);
  lua_settop(L, 3);
  lua_rawset(L, 1);
  if (was_watched && !replaces_stdout) {
    watch_output(L, 1);
  }
  flag_stdout_use(L, 1, is_used);
  return 0;
}

}  // namespace

void check_output_reads(lua_State* L, bool* is_suspended) {
  lua_pushlightuserdata(L, &suspended_key);
  lua_pushlightuserdata(L, is_suspended);
  lua_rawset(L, LUA_REGISTRYINDEX);
}

bool are_output_reads_checked(lua_State* L) {
  lua_pushlightuserdata(L, &suspended_key);
  lua_rawget(L, LUA_REGISTRYINDEX);
  const auto* is_suspended = static_cast<const bool*>(lua_touserdata(L, -1));
  lua_pop(L, 1);
  return is_suspended != nullptr && !*is_suspended;
}

void watch_output(lua_State* L, int index) {
  index = absolute(L, index);
  hide_uncaptured_state(L, index);
  if (!flag_of_stdout(L, index, index).empty() || !flag_of_stderr(L, index, index).empty()) {
    start_watching(L, index);
  }
}

void require_complete_streams(lua_State* L, int index) {
  if (!has_metatable(L, index, kOutputMetatable) || !are_output_reads_checked(L)) {
    return;
  }
  index = absolute(L, index);
  if (push_watched_fields(L, index)) {
    const int fields = lua_gettop(L);
    for (const bool is_stderr : {false, true}) {
      const std::string flag =
          is_stderr ? flag_of_stderr(L, index, fields) : flag_of_stdout(L, index, fields);
      if ((flag == "truncated" || flag == "replaced") &&
          !has_raw_flag(L, index, (flag + "_accepted").c_str())) {
        reject_incomplete_stream(flag, is_stderr);
      }
    }
  }
  lua_pop(L, 1);
}

bool unwatch_output(lua_State* L, int index) {
  if (!has_metatable(L, index, kOutputMetatable)) {
    return false;
  }
  index = absolute(L, index);
  luaL_checkstack(L, 5, "value");
  const bool is_watched = push_watched_fields(L, index);
  if (is_watched) {
    note_stdout_use(L, index);
    move_watched_fields(L, lua_gettop(L), index);
    lua_pushlightuserdata(L, &watched_key);
    lua_pushnil(L);
    lua_rawset(L, index);
  }
  lua_pop(L, 1);
  return is_watched;
}

bool flag_stdout_use(lua_State* L, int index, bool* is_used) {
  if (is_used == nullptr || !has_metatable(L, index, kOutputMetatable)) {
    return false;
  }
  index = absolute(L, index);
  unwatch_output(L, index);
  start_watching(L, index);
  push_watched_fields(L, index);
  lua_pushlightuserdata(L, is_used);
  lua_rawseti(L, -2, kUseFlagIndex);
  lua_pop(L, 1);
  return true;
}

bool* take_stdout_flag(lua_State* L, int index) {
  const int top = lua_gettop(L);
  bool* is_used = nullptr;
  if (has_metatable(L, index, kOutputMetatable) && push_watched_fields(L, absolute(L, index))) {
    lua_rawgeti(L, -1, kUseFlagIndex);
    is_used = static_cast<bool*>(lua_touserdata(L, -1));
    lua_pushnil(L);
    lua_rawseti(L, -3, kUseFlagIndex);
  }
  lua_settop(L, top);
  return is_used;
}

void register_output(lua_State* L) {
  lua_pushlightuserdata(L, &uncaptured_key);
  lua_newtable(L);
  lua_newtable(L);
  lua_pushliteral(L, "k");
  lua_setfield(L, -2, "__mode");
  lua_setmetatable(L, -2);
  lua_rawset(L, LUA_REGISTRYINDEX);
  push_slot(L, kOutputMetatable);
  lua_pushcfunction(L, guarded<output_index>);
  lua_setfield(L, -2, "__index");
  lua_pushcfunction(L, output_newindex);
  lua_setfield(L, -2, "__newindex");
  lua_pop(L, 1);
}

}  // namespace runbook::lua
