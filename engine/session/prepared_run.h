#pragma once
// The second stage of a session: the journal is loaded, the parameters are known, and the recipe
// can be run. Nothing of it has run.

#include <functional>
#include <string>
#include <vector>

#include "engine/lua/globals/globals.h"
#include "engine/lua/loader.h"
#include "engine/session/child_recipes.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// Returns whether a cancel may run a finally handler or a probe.
bool cancel_needs_recipe(const OpenedRun& run, const RunState& state);

class PreparedRun {
 public:
  /// Takes the run over. Throws Error if its journal cannot be read. `options` must outlive it.
  /// Whoever wants recipe{ lock = } to be heard sets globals.hooks.lock.
  PreparedRun(const RunContext& run_context, RunOptions& options, OpenedRun run);
  PreparedRun(const PreparedRun&) = delete;
  PreparedRun& operator=(const PreparedRun&) = delete;

  /// Reads the parameters into `inputs`, if the recipe has a header. Throws Error if they are
  /// wrong, or not those that the run began with. A secret that no call has used yet may
  /// change, and is added to inputs.corrected. REQUIRES: the recipe has not run yet.
  /// `reporter` may be asked for missing ones.
  void take_inputs(RunReporter& reporter);
  /// Runs what tests have added to the recipe, if anything. Throws as lua::Scheduler::run().
  Task<void> run_epilogue();

  const RunContext context;
  OpenedRun opened;
  EngineParts parts;
  Inputs inputs;
  SessionContext session_context{};  ///< set by establish_context()
  lua::Globals globals;
  lua::Loader loader;
  ChildRecipes children;
  std::vector<std::string> changed_files;  ///< sources that are not what the run loaded before

 protected:
  /// Receives the path and the text of each source that the session executes.
  std::function<void(const std::string&, const std::string&)> on_loaded_ =
      [](const std::string& /*path*/, const std::string& /*text*/) {};
  /// Adds the findings and the answers to an Error(parameters_changed | secret_changed).
  std::function<void(Error&)> explain_change_ = [](Error& /*error*/) {};

 private:
  lua::Globals::Hooks global_hooks(RunReporter& reporter);
  lua::LoaderHost loader_host(const RunOptions& options);
  Inputs read_inputs();
  bool allow_corrections(Error& error);

  RunOptions& options_;
  bool has_header_ = false;  ///< recipe{} was called
};

}  // namespace runbook
