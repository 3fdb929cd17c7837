#include "engine/check/analyser.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <system_error>

#include <lua.hpp>

#include "engine/base/embedded.h"
#include "engine/base/error.h"
#include "engine/base/text/synonyms.h"
#include "engine/lua/habits.h"

namespace runbook {

std::span<const EmbeddedFile> check_files();
std::span<const EmbeddedFile> check_parser_files();
std::span<const EmbeddedFile> check_standard_library();

namespace {

void push_text(lua_State* L, std::string_view text) {
  lua_pushlstring(L, text.data(), text.size());
}

/// "luacheck/parser" → "luacheck.parser", "names" → "check.names"
std::string module_name(std::string_view prefix, std::string_view file) {
  std::string name = fmt::format("{}{}", prefix, file);
  const std::size_t slash = name.find('/');
  if (slash != std::string::npos) {
    name[slash] = '.';
  }
  return name;
}

[[noreturn]] void fail(lua_State* L) {
  const char* text = lua_tostring(L, -1);
  Error error(Code::internal, fmt::format("runbook check: {}", text == nullptr ? "?" : text));
  lua_pop(L, 1);
  if (error.message.ends_with("stack overflow")) {
    refuse(Code::recipe_syntax, "an expression is too long or too deeply nested to be checked",
           "split it into several statements");
  }
  throw error;
}

/// LuaJIT compiles the reading of files, which is most of the work. Its traces of the rest, which
/// goes through tables of all kinds once, cost more than they save; those over `next` were seen to
/// go wrong in the LuaJIT of Debian 12.
bool is_compiled(std::string_view module) {
  return module.starts_with("luacheck.") || module == "check.files";
}

/// Makes files known to `require`; none of them runs before it is asked for.
void preload(lua_State* L, std::string_view prefix, std::span<const EmbeddedFile> files) {
  lua_getglobal(L, "package");
  lua_getfield(L, -1, "preload");
  for (const EmbeddedFile& file : files) {
    const std::string name = module_name(prefix, file.name);
    if (luaL_loadbuffer(L, file.text.data(), file.text.size(), ("=" + name).c_str()) != 0) {
      fail(L);
    }
    if (!is_compiled(name)) {
      luaJIT_setmode(L, -1, LUAJIT_MODE_ALLFUNC | LUAJIT_MODE_OFF);
    }
    lua_setfield(L, -2, name.c_str());
  }
  lua_pop(L, 2);
}

void push_required(lua_State* L, std::string_view module) {
  lua_getglobal(L, "require");
  push_text(L, module);
  if (lua_pcall(L, 1, 1, 0) != 0) {
    fail(L);
  }
}

void set_text(lua_State* L, const char* name, std::string_view text) {
  push_text(L, text);
  lua_setfield(L, -2, name);
}

void set_map(lua_State* L, const char* name, const std::map<std::string, std::string>& map) {
  lua_newtable(L);
  for (const auto& [key, value] : map) {
    push_text(L, key);
    push_text(L, value);
    lua_rawset(L, -3);
  }
  lua_setfield(L, -2, name);
}

void set_set(lua_State* L, const char* name, const std::set<std::string>& set) {
  lua_newtable(L);
  for (const std::string& key : set) {
    push_text(L, key);
    lua_pushboolean(L, 1);
    lua_rawset(L, -3);
  }
  lua_setfield(L, -2, name);
}

std::string text_field(lua_State* L, const char* name) {
  lua_getfield(L, -1, name);
  std::size_t size = 0;
  const char* text = lua_tolstring(L, -1, &size);
  std::string copy = text == nullptr ? "" : std::string(text, size);
  lua_pop(L, 1);
  return copy;
}

int number_field(lua_State* L, const char* name) {
  lua_getfield(L, -1, name);
  const int number = static_cast<int>(lua_tointeger(L, -1));
  lua_pop(L, 1);
  return number;
}

/// Returns whether the field is neither nil nor false.
bool flag_field(lua_State* L, const char* name) {
  lua_getfield(L, -1, name);
  const bool is_set = lua_toboolean(L, -1) != 0;
  lua_pop(L, 1);
  return is_set;
}

std::vector<WrittenParameter> parameters_field(lua_State* L) {
  lua_getfield(L, -1, "parameters");
  std::vector<WrittenParameter> parameters;
  const int count = static_cast<int>(lua_objlen(L, -1));
  for (int index = 1; index <= count; ++index) {
    lua_rawgeti(L, -1, index);
    parameters.push_back(
        {text_field(L, "name"), number_field(L, "line"), number_field(L, "column"), std::nullopt});
    if (flag_field(L, "value")) {
      parameters.back().value = text_field(L, "value");
    }
    lua_pop(L, 1);
  }
  lua_pop(L, 1);
  return parameters;
}

constexpr const char* kUsedOtherFiles = "used other files";  // in the registry

/// A Lua function, so that the analysis never opens a named pipe or a device.
int lua_is_file(lua_State* L) {
  const char* path = luaL_checkstring(L, 1);
  lua_pushboolean(L, 1);
  lua_setfield(L, LUA_REGISTRYINDEX, kUsedOtherFiles);
  std::error_code missing;
  lua_pushboolean(L, std::filesystem::is_regular_file(path, missing) ? 1 : 0);
  return 1;
}

/// A Lua function, because most recipes never need the codes.
int lua_error_codes(lua_State* L) {
  lua_newtable(L);
  for (const CodeInfo& row : all_codes()) {
    lua_pushboolean(L, 1);
    lua_setfield(L, -2, code_text(row.code).c_str());
  }
  return 1;
}

/// equivalent(name, list): see equivalent_name().
int lua_equivalent_name(lua_State* L) {
  std::vector<std::string_view> names;
  for (lua_pushnil(L); lua_next(L, 2) != 0; lua_pop(L, 1)) {
    names.emplace_back(luaL_checkstring(L, -1));
  }
  push_text(L, std::string(equivalent_name(luaL_checkstring(L, 1), names)));
  return 1;
}

template <lua::Habit kind>
int lua_habit_hint(lua_State* L) {
  push_text(L, std::string(lua::habit_hint(kind, luaL_checkstring(L, 1))));
  return 1;
}

/// Pushes the list that main.lua returns.
void push_analysis(lua_State* L, const ProgramText& program, std::string_view wanted) {
  push_required(L, "check.main");
  lua_newtable(L);
  set_text(L, "wanted", wanted);
  set_text(L, "root", program.root.native());
  lua_pushcfunction(L, lua_is_file);
  lua_setfield(L, -2, "is_file");
  lua_pushcfunction(L, lua_equivalent_name);
  lua_setfield(L, -2, "equivalent");
  lua_pushcfunction(L, lua_habit_hint<lua::Habit::global>);
  lua_setfield(L, -2, "global_habit");
  lua_pushcfunction(L, lua_habit_hint<lua::Habit::member>);
  lua_setfield(L, -2, "member_habit");
  lua_pushboolean(L, program.is_limited ? 1 : 0);
  lua_setfield(L, -2, "is_limited");
  lua_pushboolean(L, program.shows_null ? 1 : 0);
  lua_setfield(L, -2, "shows_null");
  set_text(L, "recipe", program.recipe);
  set_text(L, "parameters", program.parameters);
  lua_pushcfunction(L, lua_error_codes);
  lua_setfield(L, -2, "error_codes");
  set_text(L, "standard", check_standard_library().front().text);
  set_map(L, "files", program.files);
  set_map(L, "libraries", program.libraries);
  set_map(L, "annotations", program.annotations);
  set_map(L, "absent", program.absent);
  set_set(L, "modules", program.modules);
  set_map(L, "effects", program.effects.classes);
  set_set(L, "variable_effects", program.effects.variable);
  set_set(L, "commands", program.effects.commands);
  set_set(L, "reverts_nothing", program.effects.reverts_nothing);
  if (lua_pcall(L, 1, 1, 0) != 0) {
    fail(L);
  }
}

}  // namespace

Analyser::Analyser() : L_(luaL_newstate()) {
  luaL_openlibs(L_);
  lua_gc(L_, LUA_GCSTOP, 0);        // one recipe is checked before collecting its garbage pays
  lua_gc(L_, LUA_GCSETPAUSE, 400);  // each collection marks the syntax trees of all libraries
  preload(L_, "check.", check_files());
  preload(L_, "", check_parser_files());
}

Analyser::~Analyser() {
  if (closes_state_) {
    lua_close(L_);
  }
}

bool Analyser::has_used_other_files() const {
  lua_getfield(L_, LUA_REGISTRYINDEX, kUsedOtherFiles);
  const bool has_used = lua_toboolean(L_, -1) != 0;
  lua_pop(L_, 1);
  return has_used;
}

StepLookup Analyser::find_step(const ProgramText& program, const std::string& path,
                               const std::set<std::string>& seen) {
  push_required(L_, "check.step_paths");
  lua_newtable(L_);
  set_text(L_, "recipe", program.recipe);
  set_text(L_, "path", path);
  set_map(L_, "files", program.files);
  set_map(L_, "children", program.children);
  set_set(L_, "seen", seen);
  if (lua_pcall(L_, 1, 1, 0) != 0) {
    fail(L_);
  }
  StepLookup lookup{.suggestion = text_field(L_, "suggestion")};
  const std::string verdict = text_field(L_, "verdict");
  if (verdict == "missing") {
    lookup.verdict = StepLookup::Verdict::missing;
  } else if (verdict == "computed") {
    lookup.verdict = StepLookup::Verdict::computed;
  }
  lua_pop(L_, 1);
  return lookup;
}

std::vector<WrittenCall> Analyser::find_calls(const ProgramText& program) {
  push_required(L_, "check.recipe_calls");
  lua_newtable(L_);
  set_map(L_, "files", program.files);
  if (lua_pcall(L_, 1, 1, 0) != 0) {
    fail(L_);
  }
  std::vector<WrittenCall> calls;
  const int count = static_cast<int>(lua_objlen(L_, -1));
  for (int index = 1; index <= count; ++index) {
    lua_rawgeti(L_, -1, index);
    calls.push_back({.file = text_field(L_, "file"),
                     .line = number_field(L_, "line"),
                     .column = number_field(L_, "column"),
                     .recipe = text_field(L_, "recipe"),
                     .parameters = parameters_field(L_),
                     .has_all_parameters = flag_field(L_, "has_all_parameters"),
                     .is_guarded = flag_field(L_, "is_guarded"),
                     .is_ignored = flag_field(L_, "is_ignored")});
    lua_pop(L_, 1);
  }
  lua_pop(L_, 1);
  lua_gc(L_, LUA_GCRESTART, 0);
  return calls;
}

std::vector<EffectSite> Analyser::find_effects(const ProgramText& program) {
  push_analysis(L_, program, "effects");
  std::vector<EffectSite> sites;
  const int count = static_cast<int>(lua_objlen(L_, -1));
  for (int index = 1; index <= count; ++index) {
    lua_rawgeti(L_, -1, index);
    sites.push_back({text_field(L_, "primitive"), text_field(L_, "step"), text_field(L_, "site"),
                     text_field(L_, "arguments"), text_field(L_, "lines"),
                     text_field(L_, "methods"), text_field(L_, "recipe")});
    sites.back().is_temporary = program.effects.temporary.contains(sites.back().primitive);
    sites.back().approvers = text_field(L_, "approvers");
    sites.back().excludes_starter = flag_field(L_, "excludes_starter");
    lua_pop(L_, 1);
  }
  lua_pop(L_, 1);
  lua_gc(L_, LUA_GCRESTART, 0);
  return sites;
}

std::vector<Suspicion> Analyser::analyse(const ProgramText& program) {
  push_analysis(L_, program, "findings");
  std::vector<Suspicion> found;
  const int count = static_cast<int>(lua_objlen(L_, -1));
  for (int index = 1; index <= count; ++index) {
    lua_rawgeti(L_, -1, index);
    found.push_back({{text_field(L_, "file"), number_field(L_, "line"), number_field(L_, "column"),
                      parse_code(text_field(L_, "code")).value_or(Code::internal),
                      text_field(L_, "message"), text_field(L_, "suggestion")},
                     text_field(L_, "advice"),
                     flag_field(L_, "before_run")});
    lua_pop(L_, 1);
  }
  lua_pop(L_, 1);
  lua_gc(L_, LUA_GCRESTART, 0);
  return found;
}

}  // namespace runbook
