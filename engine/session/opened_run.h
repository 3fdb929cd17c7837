#pragma once
// The first stage of a session: the recipe is read, what it needs is there, and the run is ours
// alone.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/io/process/added_variables.h"
#include "engine/journal/journal.h"
#include "engine/module/module_list.h"
#include "engine/recipe/header_reader.h"
#include "engine/session/inputs.h"
#include "engine/session/run_options.h"
#include "engine/session/run_reporter.h"

namespace runbook {

/// What all sessions of one command work with. All of it outlives them.
struct RunContext {
  Clock& clock;
  Store& store;
  const ModuleList& modules;
  RunReporter& reporter;
  const JournalHooks& hooks;
  Journal::Writer writer;
};

struct OpenedRun {
  std::string id;
  bool resumed = false;  ///< it has events
  RecipeFile file;
  std::unique_ptr<AddedVariables> variables{};  ///< of the header's env files; null without any
  std::unique_ptr<RunLock> lock;                ///< of the run; held
  std::unique_ptr<SecretVault> vault;  ///< the secrets of the run, as far as they are known
  std::optional<Inputs> inputs;        ///< checked; only of a run without events, with a header
  /// The recorded sources by path, of a run that is only to be ended.
  std::map<std::string, std::string> recorded;
};

/// Begins a new run: gives it an id and, once nothing is against it, a row in the store. Throws
/// Error for whatever is wrong with the recipe, its parameters or its tools, and Error(lock_held |
/// unfinished_run) if another run keeps it out; LockNotFound (recipe_lock.h). Then nothing of the
/// run is left.
OpenedRun begin_run(const RunContext& context, const RunOptions& options);

struct Rival;
/// Returns the unfinished run that `runbook run` may resume instead of starting a new one. In a
/// shared store, only the caller's runs count, and only those with the new run's lock. Throws
/// Error(journal_corrupt).
std::optional<Rival> find_run_to_continue(Clock& clock, Store& store, const ModuleList& modules,
                                          const RunOptions& options);

/// Opens the run that `options` names, to go on with today's recipe. `held` is the run's lock, if
/// this process has it already. Throws Error(run_locked) if another session drives it, and like
/// begin_run() for the recipe and its tools; for parameters only if the run has no events. Other
/// runs do not keep it out here (recipe_lock.h). REQUIRES, as open_record() does: the store has the
/// run.
OpenedRun open_run(const RunContext& context, const RunOptions& options,
                   std::unique_ptr<RunLock> held);

/// Opens the run for a cancel or an undo: with the recipe as it was recorded, whatever the file
/// says now; without any if none was, or if RunOptions::force is set. Throws Error(run_locked |
/// journal_corrupt), and as read_recipe_file() does.
OpenedRun open_record(const RunContext& context, const RunOptions& options,
                      std::unique_ptr<RunLock> held);

/// Returns the row with which a new run is recorded, but for its lock: the caller adds that.
RunRow new_row(Clock& clock, const OpenedRun& run, const RunOptions& options);
/// Returns what the run is called: the recipe's own name, else that of its file.
std::string run_name(const RunOptions& options, const RecipeFile& file);

/// Returns the text of all files that the run has loaded, as they were when it last did.
std::map<std::string, std::string> recorded_sources(Store& store, const std::string& run);
/// Returns a reader of recorded sources, which must outlive it.
SourceReader source_of(const std::map<std::string, std::string>& recorded);

/// Returns the report of the run if it has ended for good; else nullopt, also if there is no such
/// run, or `options` ask for an undo that is not done. Does not look at RunOptions::rerun.
std::optional<RunReport> finished_run(Store& store, const RunOptions& options);
/// Returns whether a run in this phase has ended for good: ok, cancelled, undone.
bool is_for_good(RunPhase phase);

/// Returns the parameters of a recipe; none if it is broken.
std::vector<Parameter> declared_parameters(const ModuleList& modules, const RunOptions& options);

}  // namespace runbook
