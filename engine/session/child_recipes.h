#pragma once
// Runs the recipes that a run calls with run_recipe(). A child is a group: its code runs again in
// every session, and its steps replay. It has its own Lua environment and its own modules.

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "engine/lua/environment.h"
#include "engine/lua/globals/globals.h"
#include "engine/lua/loader.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// Returns the permissions that a header declares.
lua::Permissions permissions_of(const Header& header);

class ChildRecipes {
 public:
  /// Connects itself to `globals` and to the adapter. `host` is that of the run's own loader. All
  /// references must outlive it.
  ChildRecipes(EngineParts& parts, const RunOptions& options, lua::Globals& globals,
               lua::LoaderHost host);
  ChildRecipes(const ChildRecipes&) = delete;
  ChildRecipes& operator=(const ChildRecipes&) = delete;

  /// Returns whether a child has declared this secret parameter, "PREFIX/NAME", with may_change.
  bool may_change(const std::string& secret) const { return changeable_.contains(secret); }

 private:
  /// A file is read once in a session, however often it is called.
  struct File {
    std::string name;  ///< as the journal has it
    SourceReader source;
    std::optional<Header> header;
    std::set<std::string> met_needs;
  };
  struct Child {
    Child(lua::State& state, File& the_file) : file(the_file), environment(state) {}
    File& file;
    lua::ChildRecipe recipe;
    lua::Environment environment;
    std::optional<lua::Loader> loader;
    lua::Ref probe;  ///< core/probe.lua in its environment, once it was needed
    bool has_returned = false;
  };

  Task<Json> call(Scope& scope, lua::RecipeCall call);
  Task<void> run(Child& child, Scope& scope, Json passed);
  Task<void> require_tools(Child& child);
  Task<void> replay_for_finally();
  Task<void> read_recorded_sources();
  Task<void> replay(std::string path);
  lua::Ref probe_of(const std::string& step);

  File& find_file(const lua::RecipeCall& call);
  File& read_file_named(const std::string& name);
  void refuse_cycle(const File& file, const lua::ChildRecipe* caller) const;
  Child& open(File& file, const std::string& path, const lua::ChildRecipe* parent);
  Child& open_recorded(const std::string& path);

  EngineParts& parts_;
  const RunOptions& options_;
  lua::Globals& globals_;
  const lua::LoaderHost host_;
  std::map<std::string, File> files_;
  std::map<std::string, File*> resolved_;  ///< by the key of kChildFile
  std::deque<Child> children_;             ///< Lua functions refer to them until the session ends
  std::map<std::string, Child*> latest_;   ///< by path
  std::set<std::string> called_;           ///< paths whose code has run in this session
  std::set<std::string> changeable_;
  std::map<std::string, std::string> recorded_;  ///< sources by name, once the run is ending
};

}  // namespace runbook
