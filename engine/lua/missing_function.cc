#include "engine/lua/missing_function.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include <luajit-2.1/lua.hpp>

#include "engine/base/error.h"
#include "engine/base/text/suggestion.h"
#include "engine/lua/registry.h"

namespace runbook::lua {
namespace {

bool is_letter(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

/// "rum" of "attempt to call field 'rum' (a nil value)"; also of a method.
std::string_view called_name(std::string_view message) {
  for (const std::string_view begin : {"attempt to call field '", "attempt to call method '"}) {
    if (message.starts_with(begin) && message.ends_with("' (a nil value)")) {
      message.remove_prefix(begin.size());
      return message.substr(0, message.find('\''));
    }
  }
  return {};
}

constexpr std::string_view kRequire = "require(";

/// "require('process')" at the end of the text, if that is where it ends.
std::string_view require_at_end(std::string_view text) {
  const std::size_t begin = text.rfind(kRequire);
  return begin != std::string_view::npos && text.find(')', begin) == text.size() - 1
             ? text.substr(begin)
             : std::string_view();
}

/// What stands before `.name` or `:name` in the line: "process", "project.cluster",
/// "require('process')".
std::string_view owner_in(std::string_view line, std::string_view name) {
  for (std::size_t at = line.find(name); at != std::string_view::npos;
       at = line.find(name, at + 1)) {
    const std::size_t end = at + name.size();
    const bool is_field = at > 0 && (line[at - 1] == '.' || line[at - 1] == ':') &&
                          (end == line.size() || !is_letter(line[end]));
    if (is_field) {
      std::size_t begin = at - 1;
      while (begin > 0 && (is_letter(line[begin - 1]) || line[begin - 1] == '.')) {
        --begin;
      }
      return begin == at - 1 ? require_at_end(line.substr(0, begin))
                             : line.substr(begin, at - 1 - begin);
    }
  }
  return {};
}

/// Pushes what `require` gives for a module that is loaded already: this neither waits nor acts.
bool push_module(lua_State* L, std::string_view name) {
  lua_State* apart = lua_newthread(L);
  push_slot(apart, kGlobals);
  lua_getfield(apart, -1, "require");
  lua_pushlstring(apart, name.data(), name.size());
  const bool is_loaded = lua_pcall(apart, 1, 1, 0) == 0;
  lua_xmove(apart, L, 1);
  return is_loaded;
}

/// Pushes the built-in module of this name if a local of the function holds it: LuaJIT no longer
/// has the names of a failed function's locals.
bool push_local_module(lua_State* L, const lua_Debug& frame, const std::string& name) {
  int locals = 0;  // counted first: what is pushed looks like one
  for (; lua_getlocal(L, &frame, locals + 1) != nullptr; ++locals) {
    lua_pop(L, 1);
  }
  push_slot(L, kModules);
  lua_getfield(L, -1, name.c_str());
  if (lua_toboolean(L, -1) == 0 || !push_module(L, name)) {
    return false;
  }
  bool is_held = false;
  for (int i = 1; i <= locals && !is_held; ++i) {
    lua_getlocal(L, &frame, i);
    is_held = lua_rawequal(L, -1, -2) != 0;
    lua_pop(L, 1);
  }
  return is_held;
}

/// Pushes what this name, or "require('process')", stands for in the innermost function of a failed
/// thread; false if that is not known.
bool push_variable(lua_State* L, lua_Debug& frame, const std::string& name) {
  if (name.starts_with(kRequire)) {
    const std::size_t begin = kRequire.size() + 1;
    return name.size() > begin + 2 && push_module(L, name.substr(begin, name.size() - begin - 2));
  }
  lua_getinfo(L, "f", &frame);
  for (int i = 1; const char* outer = lua_getupvalue(L, -1, i); ++i) {
    if (name == outer) {
      return true;
    }
    lua_pop(L, 1);
  }
  if (push_local_module(L, frame, name)) {
    return true;
  }
  push_slot(L, kGlobals);
  lua_pushlstring(L, name.data(), name.size());
  lua_rawget(L, -2);
  return !lua_isnil(L, -1);
}

/// The functions of what the value on top has at this path ("b.c", or ""), those of what it looks
/// into (__index) included.
std::set<std::string> functions_at(lua_State* L, std::string_view path) {
  constexpr int kDeepest = 10;
  while (!path.empty() && lua_istable(L, -1)) {
    const std::size_t end = std::min(path.find('.'), path.size());
    lua_pushlstring(L, path.data(), end);
    lua_rawget(L, -2);
    path.remove_prefix(std::min(end + 1, path.size()));
  }
  std::set<std::string> names;
  for (int depth = 0; path.empty() && depth < kDeepest; ++depth) {
    for (lua_pushnil(L); lua_istable(L, -2) && lua_next(L, -2) != 0; lua_pop(L, 1)) {
      if (lua_isfunction(L, -1) && lua_type(L, -2) == LUA_TSTRING && *lua_tostring(L, -2) != '_') {
        names.emplace(lua_tostring(L, -2));
      }
    }
    if (luaL_getmetafield(L, -1, "__index") == 0) {
      break;
    }
  }
  return names;
}

}  // namespace

std::string missing_function(lua_State* thread, std::string_view message, std::string_view line) {
  const std::string_view name = called_name(message);
  const std::string_view owner = name.empty() ? name : owner_in(line, name);
  constexpr int kRoom = 40;
  lua_Debug frame{};
  if (owner.empty() || lua_checkstack(thread, kRoom) == 0 || lua_getstack(thread, 0, &frame) == 0) {
    return {};
  }
  const int top = lua_gettop(thread);
  const std::string first(owner.starts_with(kRequire) ? owner : owner.substr(0, owner.find('.')));
  const std::string_view path = owner.substr(std::min(first.size() + 1, owner.size()));
  std::set<std::string> names;
  if (push_variable(thread, frame, first)) {
    names = functions_at(thread, path);
  }
  lua_settop(thread, top);
  // A local without a name: the one that has a function of nearly this name.
  for (int i = 1; names.empty() && lua_getlocal(thread, &frame, i) != nullptr; ++i) {
    std::set<std::string> found = functions_at(thread, path);
    if (!closest_match(name, {found.begin(), found.end()}).empty()) {
      names = std::move(found);
    }
    lua_settop(thread, top);
  }
  return names.empty() ? std::string()
                       : fmt::format("{} has no function \"{}\"{}", owner, name,
                                     did_you_mean_or_all(name, {names.begin(), names.end()}));
}

}  // namespace runbook::lua
