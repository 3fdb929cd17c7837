#pragma once
// The Lua half of the check, in a LuaJIT of its own with its compiler on: no recipe runs in it.

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/check/checker.h"
#include "engine/check/declared_effects.h"
#include "engine/check/step_lookup.h"

struct lua_State;

namespace runbook {

/// A program as text, and what is declared of the modules that it requires.
struct ProgramText {
  std::filesystem::path root;                      ///< of the project
  std::string recipe;                              ///< its path
  std::map<std::string, std::string> files;        ///< by path, the recipe included
  std::map<std::string, std::string> libraries;    ///< by the name that is required: a path
  std::map<std::string, std::string> annotations;  ///< by module; "": of the globals
  std::string parameters;                     ///< annotations of the recipe's own; may be empty
  std::set<std::string> modules;              ///< what could be required
  std::map<std::string, std::string> absent;  ///< lua::absent_globals()
  DeclaredEffects effects;
  bool is_limited = false;  ///< the analysis fails at a limit of CPU time and memory
  bool shows_null = false;  ///< null fields read as data.null
  /// Comments of libraries that declare what cannot be. For the caller: analyse() ignores them.
  std::vector<Mistake> undeclared;
  /// For find_step(): the path of each called recipe, by "FILE:NAME" of the call.
  std::map<std::string, std::string> children;
};

/// A field of the table literal that is passed to run_recipe().
struct WrittenParameter {
  std::string name;
  int line = 0;
  int column = 0;
  std::optional<std::string> value;  ///< set for a string literal
};

/// A call of run_recipe() whose first argument is a string literal.
struct WrittenCall {
  std::string file;
  int line = 0;
  int column = 0;
  std::string recipe;
  std::vector<WrittenParameter> parameters;
  bool has_all_parameters = false;  ///< false: the call may pass others
  bool is_guarded = false;          ///< pcall(run_recipe, …)
  bool is_ignored = false;          ///< its line has the comment "runbook: ignore"
};

/// A mistake or a warning.
struct Suspicion {
  Mistake mistake;
  std::string advice;       ///< not empty: it is only a warning
  bool before_run = false;  ///< it rejects a run
};

/// Finds mistakes in programs, one after the other.
class Analyser {
 public:
  Analyser();
  ~Analyser();
  Analyser(const Analyser&) = delete;
  Analyser& operator=(const Analyser&) = delete;

  /// Returns what is wrong with a program, unsorted. Throws Error(internal) if the analysis fails.
  std::vector<Suspicion> analyse(const ProgramText& program);
  /// Looks for a step path in the program's files (step_paths.lua). Throws likewise.
  StepLookup find_step(const ProgramText& program, const std::string& path,
                       const std::set<std::string>& seen);
  /// Returns the calls in the program's files (recipe_calls.lua). Throws likewise.
  std::vector<WrittenCall> find_calls(const ProgramText& program);
  /// Returns the calls that may have a side effect (effect_sites.lua). Throws likewise.
  std::vector<EffectSite> find_effects(const ProgramText& program);
  /// Returns whether an analysis has looked for a file that is not in its program.
  bool has_used_other_files() const;
  /// Makes the destructor leave the Lua state to the operating system.
  void skip_cleanup() { closes_state_ = false; }

 private:
  lua_State* L_;
  bool closes_state_ = true;
};

}  // namespace runbook
