#include "engine/lua/failed_frame.h"

#include <algorithm>
#include <map>

#include "engine/base/json.h"
#include "engine/lua/local_slots.h"
#include "engine/lua/output_text.h"
#include "engine/lua/registry.h"
#include "engine/lua/source.h"
#include "engine/lua/state.h"

namespace runbook::lua {
namespace {

constexpr std::string_view kFieldPathCharacters =
    ".abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
constexpr std::string_view kRequireCall = "require";
constexpr std::string_view kAroundModuleName = " ()'\"";
constexpr int kDeepestInheritance = 10;

/// Returns "fs" for require('fs') or require 'fs', and "" for any other code.
std::string_view required_module_name(std::string_view code) {
  const std::size_t begin = code.find_first_not_of(kAroundModuleName, kRequireCall.size());
  if (!code.starts_with(kRequireCall) || begin == kRequireCall.size()) {
    return {};
  }
  const std::string_view name = identifier_at(code, begin);
  return code.find_last_not_of(kAroundModuleName) + 1 == begin + name.size() ? name : "";
}

/// Replaces the value on top with what its __index metafield holds, if it has one.
bool replace_with_parent(lua_State* L) {
  if (luaL_getmetafield(L, -1, "__index") == 0) {
    return false;
  }
  lua_remove(L, -2);
  return true;
}

/// Replaces the value on top with its own or inherited field. Returns false if it has none.
bool replace_with_field(lua_State* L, std::string_view name) {
  for (int depth = 0; depth < kDeepestInheritance && lua_istable(L, -1); ++depth) {
    const bool was_watched = unwatch_output(L, -1);
    lua_pushlstring(L, name.data(), name.size());
    lua_rawget(L, -2);
    if (was_watched) {
      watch_output(L, -2);
    }
    if (!lua_isnil(L, -1)) {
      lua_remove(L, -2);
      return true;
    }
    lua_pop(L, 1);
    if (!replace_with_parent(L)) {
      break;
    }
  }
  return false;
}

/// Adds the public names in the table on top, and whether each holds a function.
void collect_member_names(lua_State* L, std::map<std::string, bool>& names) {
  const bool was_watched = unwatch_output(L, -1);
  for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1)) {
    const std::string_view key = lua_type(L, -2) == LUA_TSTRING ? lua_tostring(L, -2) : "";
    if (!key.empty() && key.front() != '_' && identifier_at(key, 0) == key) {
      names.emplace(key, lua_isfunction(L, -1));
    }
  }
  if (was_watched) {
    watch_output(L, -1);
  }
}

InspectedValue inspect_top_value(lua_State* L) {
  InspectedValue value;
  value.type = lua_type(L, -1);
  if (value.type == LUA_TFUNCTION) {
    lua_Debug function{};
    lua_getinfo(L, ">S", &function);
    value.is_project_function = *function.source == '@';
    return value;
  }
  std::map<std::string, bool> names;
  if (has_metatable(L, -1, kOutputMetatable)) {
    // A command's result computes `text`, and hides its watched fields in an inner table.
    names.emplace("text", false);
    for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1)) {
      if (lua_islightuserdata(L, -2) && lua_istable(L, -1)) {
        collect_member_names(L, names);
      }
    }
    names.erase("was_read");
  }
  for (int depth = 0; depth < kDeepestInheritance; ++depth) {
    if (lua_istable(L, -1)) {
      collect_member_names(L, names);
    }
    if (!replace_with_parent(L)) {
      break;
    }
    value.has_metatable = true;
  }
  for (const auto& [name, is_function] : names) {
    (is_function ? value.functions : value.fields).push_back(name);
  }
  return value;
}

/// Pushes a module that the line has required. It is loaded, so this neither waits nor acts.
bool push_required_module(lua_State* L, std::string_view name) {
  push_slot(L, kModules);
  if (!replace_with_field(L, name) || !lua_islightuserdata(L, -1)) {
    return false;
  }
  lua_State* apart = lua_newthread(L);
  push_slot(apart, kGlobals);
  lua_getfield(apart, -1, "require");
  lua_pushlstring(apart, name.data(), name.size());
  const bool is_loaded = lua_pcall(apart, 1, 1, 0) == 0;
  lua_xmove(apart, L, 1);
  return is_loaded;
}

}  // namespace

FailedFrame::FailedFrame(lua_State* thread, const Error& error, bool is_text) : thread_(thread) {
  lua_Debug called{};
  for (int level = 0; lua_getstack(thread, level, &frame_) != 0; ++level) {
    lua_getinfo(thread, "Sln", &frame_);
    if (*frame_.source != '@') {
      called = frame_;
      continue;
    }
    const std::string file(string_field(error.detail, "file"));
    const Json number = file.empty() ? Json() : error.detail.value("line", Json());
    const int reported =
        frame_.source == "@" + file && number.is_number_integer() ? number.get<int>() : 0;
    line_number_ = level == 0 ? reported : frame_.currentline;
    if (line_number_ <= 0 || (line_number_ != reported && !is_text)) {
      return;
    }
    line_ = State::of(thread).sources().line(frame_.source + 1, line_number_);
    if (called.name != nullptr) {
      callee_ = called.name;
      callee_kind_ = called.namewhat;
      callee_source_ = identifier_at(called.source, 1);
    }
    return;
  }
}

std::string FailedFrame::owner_of(std::string_view name) const {
  for (std::size_t at = 0; at < line_.size(); ++at) {
    if ((line_[at] != '.' && line_[at] != ':') || identifier_at(line_, at + 1) != name) {
      continue;
    }
    std::string_view owner = line_.substr(0, at);
    if (const std::size_t call = owner.rfind(kRequireCall);
        call != std::string_view::npos && !required_module_name(owner.substr(call)).empty()) {
      return std::string(owner.substr(call));
    }
    owner.remove_prefix(owner.find_last_not_of(kFieldPathCharacters) + 1);
    if (const std::size_t joint = owner.rfind(".."); joint != std::string_view::npos) {
      owner.remove_prefix(joint + 2);
    }
    return std::string(owner.starts_with('.') || owner.ends_with('.') ? "" : owner);
  }
  return {};
}

bool FailedFrame::push_variable(const std::string& name) const {
  if (const std::string_view module = required_module_name(name); !module.empty()) {
    return push_required_module(thread_, module);
  }
  lua_Debug frame = frame_;
  lua_getinfo(thread_, "f", &frame);
  if (const int slot = find_local_slot(thread_, name, line_number_); slot != 0) {
    return slot > 0 && lua_getlocal(thread_, &frame, slot) != nullptr;
  }
  for (int i = 1; const char* outer = lua_getupvalue(thread_, -1, i); ++i) {
    if (name == outer) {
      return true;
    }
    lua_pop(thread_, 1);
  }
  push_slot(thread_, kGlobals);
  return replace_with_field(thread_, name);
}

InspectedValue FailedFrame::inspect(std::string_view path) const {
  if (line_.empty() || path.empty() || lua_checkstack(thread_, LUA_MINSTACK) == 0) {
    return {};
  }
  const int top = lua_gettop(thread_);
  std::size_t dot = path.find('.');
  bool is_found = push_variable(std::string(path.substr(0, dot)));
  for (; is_found && dot != std::string_view::npos; dot = path.find('.', dot + 1)) {
    is_found = replace_with_field(thread_, identifier_at(path, dot + 1));
  }
  InspectedValue value = is_found ? inspect_top_value(thread_) : InspectedValue();
  lua_settop(thread_, top);
  return value;
}

std::string_view identifier_at(std::string_view text, std::size_t position) {
  text.remove_prefix(std::min(position, text.size()));
  return text.substr(0, text.find_first_not_of(kFieldPathCharacters.substr(1)));
}

}  // namespace runbook::lua
