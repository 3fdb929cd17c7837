#pragma once
// What `require` finds: built-in modules, the standard library, and lib/NAME.lua beside the recipe
// or in a folder above it, up to the project's. stdlib/core/require.lua is its Lua side, so that a
// module may wait while it loads. Of a recipe that came with runbook, the project's files come
// first that have the same place in it (engine/base/fs/installed.h).
//
// A library of the project wins over a built-in module of its name: a new version of runbook never
// changes what a recipe means. Only the modules of the first release win over libraries. `require
// 'runbook.git'` is the built-in one, unless there is a lib/runbook/git.lua.

#include <deque>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "engine/lua/ref.h"
#include "engine/module/module.h"
#include "engine/module/module_list.h"

struct lua_State;

namespace runbook::lua {

class Environment;
class State;

struct LoaderHost {
  ModuleList modules;  ///< the built-in ones
  /// Pushes a primitive as Lua calls it; empty only if there are none. If its body is Lua, pushes
  /// `take` of core/declared.lua: false and options for the body, or true and a result without it.
  std::function<void(lua_State* L, const Module& module, const Function& function)> push_primitive;
  /// Returns the text of a file by its path from the project root; nullopt if there is none. Empty:
  /// project_source() does. A cancel and an undo give recorded sources.
  std::function<std::optional<std::string>(const std::string& path)> source;
  /// Told once of the recipe, and of each library that is loaded. May be empty.
  std::function<void(const std::string& path, const std::string& content)> loaded;
  bool hides_null_fields = true;      ///< they read as nil; false in runs of version 0.1.0
  bool shows_mentioned_null = false;  ///< see OldRunRules
  /// The globals of a called recipe, which must outlive the loader. Null: the sandbox's.
  Environment* environment = nullptr;
  std::string name_prefix{};               ///< of a called recipe, for handles.unique_name
  std::filesystem::path test_directory{};  ///< the working directory of a run under test
};

class Loader {
 public:
  /// Makes the globals `require`, `recipe_folder` and `recipe_file`, all calls of which it must
  /// outlive; `state` must outlive it. `root` is absolute, `recipe` too, or relative to that.
  Loader(State& state, std::filesystem::path root, const std::filesystem::path& recipe,
         LoaderHost host);
  ~Loader();
  Loader(const Loader&) = delete;
  Loader& operator=(const Loader&) = delete;

  /// Pushes the recipe, a function. Throws Error(recipe_not_found | recipe_syntax), or as `source`.
  void push_recipe(lua_State* L);
  /// Returns the recipe as a function. Throws as push_recipe() does.
  Ref load_recipe();
  /// Returns what the recipe is called in messages and in the journal: name_of_file().
  const std::string& recipe() const { return recipe_; }

 private:
  struct Natives;
  int push_module(lua_State* L, const std::string& name);
  const Module* find_builtin(std::string_view name) const;
  int push_functions(lua_State* L, const Module& module);
  int push_builtin(lua_State* L, const std::string& name);
  int push_embedded(lua_State* L, const std::string& name);
  int push_library(lua_State* L, const std::string& name);
  void compile(lua_State* L, std::string_view source, const std::string& chunk_name);
  void hide_null_fields(bool hide);
  void report(const std::string& path, const std::string& content);
  [[noreturn]] int refuse_module(lua_State* L, const std::string& name);

  State& state_;
  std::filesystem::path root_;
  std::string recipe_;
  LoaderHost host_;
  std::set<std::string> reported_;
  std::deque<Module> declared_;  ///< by libraries
};

/// Returns the source of a module of the standard library, which is part of the program: "param",
/// "core/globals". Returns nullopt if there is none.
std::optional<std::string_view> stdlib_source(std::string_view name);
/// Runs a module of the standard library with the `arguments` values on top of State::main(), and
/// leaves the first value that it returns in their place. Throws as State::call(). REQUIRES: it is
/// "param" or lies in core/, and it does not wait.
void run_stdlib(State& state, std::string_view name, int arguments,
                const Environment* environment = nullptr);
/// Pops the value on top of State::main(), and makes it a global of `environment`, or of the
/// sandbox if that is null.
void define_global(State& state, Environment* environment, const char* name);

}  // namespace runbook::lua
