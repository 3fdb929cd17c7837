#include "engine/lua/loader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>
#include <vector>

#include <luajit-2.1/lua.hpp>

#include "engine/base/embedded.h"
#include "engine/base/error.h"
#include "engine/base/fs/installed.h"
#include "engine/base/text/suggestion.h"
#include "engine/lua/declared_module.h"
#include "engine/lua/environment.h"
#include "engine/lua/error_value.h"
#include "engine/lua/lexer.h"
#include "engine/lua/library_search.h"
#include "engine/lua/registry.h"
#include "engine/lua/required_sources.h"
#include "engine/lua/session_end.h"
#include "engine/lua/source.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"

namespace runbook {
std::span<const EmbeddedFile> stdlib_files();
std::span<const EmbeddedFile> stdlib_bytecode();
std::span<const EmbeddedFile> module_parts();
}  // namespace runbook

namespace runbook::lua {
namespace {

constexpr std::string_view kNameCharacters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";

/// Letters, digits, _ and -, joined by single dots: nothing that could lead out of a folder.
bool is_module_name(std::string_view name) {
  return !name.empty() && name.size() <= 200 && name.front() != '.' && name.back() != '.' &&
         name.find("..") == std::string_view::npos &&
         name.find_first_not_of(kNameCharacters) == std::string_view::npos;
}

constexpr std::string_view kBuiltinPrefix = "runbook.";

std::optional<std::string_view> text_of(std::span<const EmbeddedFile> files,
                                        std::string_view name) {
  const auto file = std::ranges::find(files, name, &EmbeddedFile::name);
  return file == files.end() ? std::nullopt : std::optional(file->text);
}

/// Returns what `require 'runbook.ssh.connection'` means, a file beside modules/ssh/ssh.lua;
/// nullopt if there is none.
std::optional<std::string_view> part_of_module(std::string_view name) {
  return name.starts_with(kBuiltinPrefix)
             ? text_of(module_parts(), library_file(name.substr(kBuiltinPrefix.size())))
             : std::nullopt;
}

int argument_of(lua_State* L) {
  lua_settop(L, 1);
  return 1;
}

std::string name_argument(lua_State* L) {
  std::size_t length = 0;
  const char* name = luaL_checklstring(L, 1, &length);
  return {name, length};
}

/// Unlike `error`, it gives the table the metatable with which a recipe can print the error.
int raise_as_error_value(lua_State* L) {
  throw to_error(L, 1);
}

}  // namespace

struct Loader::Natives {
  static Loader& self(lua_State* L) {
    return *static_cast<Loader*>(lua_touserdata(L, lua_upvalueindex(1)));
  }

  /// find(name) → chunk, functions, options, primitives: see core/require.lua
  static int find(lua_State* L) { return self(L).push_module(L, name_argument(L)); }

  static int recipe_folder(lua_State* L) {
    const Loader& loader = self(L);
    const std::string folder =
        find_named_file(loader.root_, loader.recipe_).parent_path().generic_string();
    lua_pushstring(L, folder.empty() ? "." : folder.c_str());
    return 1;
  }

  static int recipe_file(lua_State* L) {
    const Loader& loader = self(L);
    const std::filesystem::path name = name_argument(L);
    std::filesystem::path file =
        find_named_file(loader.root_, std::filesystem::path(loader.recipe_).parent_path() / name);
    // The `files` option of a test copies a file from the recipe's directory to the run's.
    const std::filesystem::path& test = loader.host_.test_directory;
    if (std::error_code absent; !test.empty() && !exists(test / file, absent) &&
                                exists(test / name, absent) &&
                                exists(loader.root_ / file, absent)) {
      file = name;
    }
    lua_pushstring(L, file.generic_string().c_str());
    return 1;
  }

  static int refuse_cycle(lua_State* L) {
    refuse(Code::module_not_found,
           located(L, fmt::format("circular require between modules: {}", name_argument(L))),
           "move the shared code into a third module");
  }
};

Loader::Loader(State& state, std::filesystem::path root, const std::filesystem::path& recipe,
               LoaderHost host)
    : state_(state), root_(std::move(root)), host_(std::move(host)) {
  const std::filesystem::path full = (root_ / recipe).lexically_normal();
  recipe_ = name_of_file(root_.lexically_normal(), full);
  if (!host_.source) {
    host_.source = project_source(root_, full.parent_path());
  }
  lua_State* L = state_.main();
  for (const lua_CFunction native : {guarded<&Natives::find>, guarded<&Natives::refuse_cycle>}) {
    lua_pushlightuserdata(L, this);
    lua_pushcclosure(L, native, 1);
  }
  lua_pushlstring(L, host_.name_prefix.data(), host_.name_prefix.size());
  luaL_newmetatable(L, kHostFunctions);
  lua_pushcfunction(L, guarded<raise_as_error_value>);
  run_stdlib(state_, "core/handles", 3, host_.environment);
  run_stdlib(state_, "core/declared", 0, host_.environment);
  luaL_newmetatable(L, kHostFunctions);
  run_stdlib(state_, "core/tool_settings", 1, host_.environment);
  luaL_newmetatable(L, kSessionEndCallbacks);  // one list for all recipes of the session
  run_stdlib(state_, "core/require", 6, host_.environment);
  define_global(state_, host_.environment, "require");
  lua_pushlightuserdata(L, this);
  lua_pushcclosure(L, guarded<&Natives::recipe_folder>, 1);
  define_global(state_, host_.environment, "recipe_folder");
  lua_pushlightuserdata(L, this);
  lua_pushcclosure(L, guarded<&Natives::recipe_file>, 1);
  define_global(state_, host_.environment, "recipe_file");
  push_slot(L, kModules);
  for (const std::string& name : host_.modules.names()) {
    lua_getfield(L, -1, name.c_str());
    if (lua_isnil(L, -1)) {  // the calling recipe may have loaded it
      lua_pushboolean(L, 1);
      lua_setfield(L, -3, name.c_str());
    }
    lua_pop(L, 1);
  }
  lua_pop(L, 1);
}

Loader::~Loader() = default;

void Loader::push_recipe(lua_State* L) {
  const std::optional<std::string> source = host_.source(recipe_);
  if (!source) {
    refuse(Code::recipe_not_found, fmt::format("file {} not found", recipe_));
  }
  compile(L, *source, "@" + recipe_);
  report(recipe_, *source);    // what does not compile is no source of the run
  bool compares_null = false;  // a recipe has one rule for null, so the libraries count, too
  for (SourceFile& file :
       required_sources(root_, {.path = recipe_, .text = *source}, host_.source, is_module_name)) {
    compares_null = compares_null || (host_.shows_mentioned_null && names_null(file.text));
    if (!file.name.empty()) {
      state_.sources().add_required(std::move(file.text));
    }
  }
  hide_null_fields(host_.hides_null_fields && !compares_null);
}

Ref Loader::load_recipe() {
  lua_State* L = state_.main();
  push_recipe(L);
  Ref recipe(L, L, -1);
  lua_pop(L, 1);
  return recipe;
}

int Loader::push_module(lua_State* L, const std::string& name) {
  if (!is_module_name(name)) {
    refuse(Code::module_not_found,
           located(L, fmt::format("\"{}\" is not a valid module name: use letters, digits, _ and "
                                  "-, with dots between directories",
                                  name)));
  }
  if (name == "data") {
    lua_pushcfunction(L, argument_of);
    push_data_module(L);
    return 2;
  }
  std::array places = {&Loader::push_builtin, &Loader::push_embedded, &Loader::push_library};
  if (gives_way(name)) {
    std::rotate(places.begin(), places.end() - 1, places.end());  // the library comes first
  }
  for (const auto push : places) {
    if (const int pushed = (this->*push)(L, name); pushed != 0) {
      return pushed;
    }
  }
  return refuse_module(L, name);
}

const Module* Loader::find_builtin(std::string_view name) const {
  if (name.starts_with(kBuiltinPrefix)) {
    name.remove_prefix(kBuiltinPrefix.size());
  }
  return host_.modules.find(name);
}

/// Pushes three tables: the module's functions in C++, the options of all its primitives, and those
/// whose body is Lua, with the names of its parameters.
int Loader::push_functions(lua_State* L, const Module& module) {
  push_slot(L, kModules);
  lua_pushlightuserdata(L, const_cast<Module*>(&module));
  lua_setfield(L, -2, std::string(module.name).c_str());
  lua_pop(L, 1);
  lua_newtable(L);
  lua_newtable(L);
  lua_newtable(L);
  const int functions = lua_gettop(L) - 2;
  for (const Function& function : module.functions) {
    const std::string name(function.name);
    lua_newtable(L);
    for (const Option& option : function.options) {
      lua_pushboolean(L, 1);
      lua_setfield(L, -2, std::string(option.name).c_str());
    }
    lua_setfield(L, functions + 1, name.c_str());
    if (!function.in_lua) {
      host_.push_primitive(L, module, function);
      lua_setfield(L, functions, name.c_str());
      continue;
    }
    lua_newtable(L);
    int position = 0;
    for (const std::string_view parameter : body_parameters(function)) {
      lua_pushlstring(L, parameter.data(), parameter.size());
      lua_rawseti(L, -2, ++position);
    }
    host_.push_primitive(L, module, function);
    lua_setfield(L, -2, "take");
    lua_pushboolean(L, function.evidence == Evidence::remote ? 1 : 0);
    lua_setfield(L, -2, "is_remote");
    lua_setfield(L, functions + 2, name.c_str());
  }
  return 3;
}

int Loader::push_builtin(lua_State* L, const std::string& name) {
  static const Module kWithoutPrimitives;
  const Module* module = find_builtin(name);
  const std::optional<std::string_view> source =
      module == nullptr ? part_of_module(name) : std::optional(module->lua);
  if (!source) {
    return 0;
  }
  if (source->empty()) {
    lua_pushcfunction(L, argument_of);
  } else {
    compile(L, *source, "=" + (module == nullptr ? name : std::string(module->name)));
  }
  return 1 + push_functions(L, module == nullptr ? kWithoutPrimitives : *module);
}

int Loader::push_embedded(lua_State* L, const std::string& name) {
  const std::optional<std::string_view> source = stdlib_source(name);
  if (!source) {
    return 0;
  }
  compile(L, *source, "=" + name);
  return 1;
}

int Loader::push_library(lua_State* L, const std::string& name) {
  const std::optional<SourceFile> library = find_library(root_, recipe_, name, host_.source);
  if (!library) {
    return 0;
  }
  compile(L, library->text, "@" + library->path);
  report(library->path, library->text);
  if (host_.shows_mentioned_null && names_null(library->text)) {
    hide_null_fields(false);  // its name was made up while the recipe ran
  }
  if (!declares_primitives(library->text)) {
    return 1;
  }
  declared_.push_back(declared_module(name, library->text));
  return 1 + push_functions(L, declared_.back());
}

void Loader::compile(lua_State* L, std::string_view source, const std::string& chunk_name) {
  state_.compile(L, source, chunk_name);
  if (host_.environment != nullptr) {
    host_.environment->apply(L);
  }
}

void Loader::hide_null_fields(bool hide) {
  if (host_.environment != nullptr) {
    host_.environment->hide_null_fields(hide);
  } else {
    state_.hide_null_fields(hide);
  }
}

void Loader::report(const std::string& path, const std::string& content) {
  if (host_.loaded && reported_.insert(path).second) {
    host_.loaded(path, content);
  }
}

int Loader::refuse_module(lua_State* L, const std::string& name) {
  const std::set<std::string> known = known_modules(root_, recipe_, host_.modules.names());
  const std::string suggestion = did_you_mean_or_all(name, {known.begin(), known.end()});
  const std::string file = (library_folders(recipe_).front() / library_file(name)).generic_string();
  refuse(Code::module_not_found,
         located(L, fmt::format("there is no module \"{}\"{}", name,
                                suggestion.ends_with('?') ? suggestion : " and no file " + file)),
         fmt::format("require() loads lib/NAME.lua next to the recipe or in a parent directory, or "
                     "a built-in module: {}",
                     fmt::join(host_.modules.names(), ", ")));
}

std::optional<std::string_view> stdlib_source(std::string_view name) {
  return text_of(stdlib_files(), fmt::format("{}.lua", name));
}

void run_stdlib(State& state, std::string_view name, int arguments,
                const Environment* environment) {
  lua_State* L = state.main();
  const std::optional<std::string_view> code = text_of(stdlib_bytecode(), name);
  RB_CHECK(code && luaL_loadbufferx(L, code->data(), code->size(), "=stdlib", "b") == 0);
  if (environment != nullptr) {
    environment->apply(L);
  }
  lua_insert(L, -(arguments + 1));
  state.call(L, arguments, 1);
}

void define_global(State& state, Environment* environment, const char* name) {
  if (environment != nullptr) {
    environment->set(name);
  } else {
    state.set_global(name);
  }
}

}  // namespace runbook::lua
