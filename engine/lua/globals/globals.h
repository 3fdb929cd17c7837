#pragma once
// The functions that every recipe has: step, gate, output … stdlib/core/globals.lua is their Lua
// side, which sorts the arguments. The C++ side is here, by subject: step_globals.h,
// question_globals.h, value_globals.h, run_globals.h, child_globals.h, rollout_globals.h.

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/lua/calls/child_recipe.h"
#include "engine/lua/globals/handle_numbers.h"
#include "engine/lua/globals/secret_sources.h"
#include "engine/lua/globals/situation.h"
#include "engine/lua/scheduler.h"
#include "engine/step/session.h"

namespace runbook::lua {

class Environment;
struct Globals;

/// A function of the host that globals.lua calls. It ends in await() or at_once(), or throws Error.
struct HostFunction {
  const char* name;
  int (*call)(Globals& globals, lua_State* L);
};

/// The table of recipe{}: its data, in which `true` stands for each of the functions.
struct RecipeTable {
  Json data;
  Ref target, lock;
};

/// What the recipe acts on, such as a chain: read once, recorded, and compared on resume.
struct Target {
  std::string name;
  Ref read, verify;
  Scheduler::Push arguments;  ///< of read; for recipe{ target = } the parameters
  Ref final_check{};          ///< like verify, but called before the run ends ok; may be empty
  std::string recipe_path{};  ///< of the called recipe that declares it; empty: the run's own
};

/// A setting that a tool would follow, but that its module does not, such as TF_WORKSPACE.
struct IgnoredSetting {
  std::string message, hint;
};

/// The arguments of run_recipe().
struct RecipeCall {
  std::string recipe;
  Json parameters;                      ///< in stored form
  std::string name, renamed_from;       ///< of its group; each may be empty
  const ChildRecipe* caller = nullptr;  ///< null: the run's own recipe
};

/// A `finally` or `on_fail` function. The path is empty for the run's own recipe.
struct ChildEnding {
  std::string path;        ///< of the recipe's group
  std::size_t number = 0;  ///< within that recipe, from 1
  std::size_t after = 0;   ///< how many `finally` functions the run's own recipe had registered
  Sequence order = 0;      ///< when it was first registered
  Ref function;
  bool may_revert = true;  ///< false for an `on_fail` function that only reports the failure
};

/// What the host's functions share in one session. Loop thread only. The recipe runner owns it, and
/// keeps scheduler and session alive longer.
struct Globals {
  /// What the recipe runner provides. Only `lock`, `log` and `report_setting` may be empty.
  struct Hooks {
    /// Called by recipe{}. Returns the checked parameters in stored form; throws Error.
    std::function<Task<Json>()> recipe;
    /// Called for recipe{ lock = }. Takes the name for this run; throws SessionStop if another run
    /// has it. Empty: the run has its lock, and a function there is not asked.
    std::function<Task<void>(std::string name)> lock;
    std::function<void(const std::string& step, const std::string& line)> log;
    /// Checks what ask and manual declare, by name. Throws Error.
    std::function<void(const Json& fields)> check_fields;
    std::filesystem::path root;  ///< relative paths start here
    /// Returns whether the secret may have another value than the run began with.
    std::function<bool(const std::string& name)> may_change;
    /// The names that this session's own command has passed to --may-change.
    std::vector<std::string> excused_targets;
    /// True in runs that version 0.1.0 began: each() goes through lists alone, up to the first
    /// hole.
    bool has_old_lists = false;
    /// Runs a called recipe to its end, and returns its outputs in stored form.
    std::function<Task<Json>(Scope& scope, RecipeCall call)> run_recipe;
    /// Like `lock`, for a called recipe.
    std::function<Task<void>(std::string name)> child_lock;
    /// Completes `child_finally` with the functions of recipes that were called in finished steps.
    std::function<Task<void>()> replay_children;
    /// Warns or asks, and throws SessionStop after a refusal. Empty: settings are not checked.
    std::function<Task<void>(const Scope& scope, const IgnoredSetting& setting)> report_setting{};
  };

  Globals(Scheduler& the_scheduler, Session& the_session, Hooks the_hooks);
  Globals(const Globals&) = delete;
  Globals& operator=(const Globals&) = delete;

  /// Makes the functions known to the recipe. REQUIRES: there is a Loader, whose globals they take.
  void install();
  /// Does the same for a called recipe. Both arguments must outlive the session's Lua.
  void install(Environment& environment, ChildRecipe& recipe);

  /// Returns a reference to the value at `index`.
  Ref ref(lua_State* L, int index);
  /// Returns the value at `index` as the journal may hold it. Throws Error if it is no data; `what`
  /// names it.
  Json stored(lua_State* L, int index, const std::string& what);
  /// Calls a Lua function, and returns its first result, or null. Throws as Scheduler::run() does.
  Task<Json> call_function(Ref function, Scope& scope, Scheduler::Push arguments);
  /// Returns a step's body that calls the function by call_function().
  Body body(Ref function, Scheduler::Push arguments = {});
  /// Calls a Lua function that may only read, and returns its result. Throws what it raises; where
  /// the session only replays, that is a SessionStop, which the recipe cannot catch.
  Task<Json> look(Ref function, Scope& scope, Scheduler::Push arguments = {});
  /// Returns what an ending is told of a failure, and of its item, if it has one. Lacks `ended`.
  Situation situation_of(std::optional<Error> failure) const;
  /// Stops the session instead of raising an error, which the recipe could catch. Ends a C function
  /// as Scheduler::await() does: `return stop(L, error)`.
  int stop(lua_State* L, Error error);

  Scheduler& scheduler;
  Session& session;
  Hooks hooks;
  // What the recipe has registered so far, in order.
  std::vector<Ref> finally;
  std::vector<ChildEnding> on_fail, child_finally, child_on_fail;
  std::vector<Target> targets;

  /// The called recipe whose code is calling a HostFunction; null for the run's own recipe. Read it
  /// before the function waits.
  ChildRecipe* caller = nullptr;

  std::map<std::string, Situation> failed_items;  ///< of this session, by path
  std::map<std::string, std::size_t> notes;       ///< how often each note was met
  SecretSources secret_sources;
  HandleNumbers handle_numbers;
  std::optional<Situation> undo_situation;  ///< the same for all undo functions of the session

 private:
  static int call(lua_State* L);
  void define_functions(Environment* environment, ChildRecipe* recipe);

  const std::vector<HostFunction> functions_;
};

}  // namespace runbook::lua
