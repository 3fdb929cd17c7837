#pragma once
// `run --restart`: cancels the unfinished runs of a recipe, and starts a new one.

#include <optional>
#include <string>

#include "engine/base/advice.h"
#include "engine/cli/shared/command.h"
#include "engine/cli/shared/notifier.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the run_environment() of the new run that the command line describes.
std::string typed_environment(const Arguments& arguments);

/// Throws Error(usage) if --restart is combined with an option that it excludes.
void check_restart_options(const Arguments& arguments);

/// Returns the exit code. Checks the new run and all earlier ones before it cancels any, and starts
/// nothing if a cancel fails. Throws Error if a run must not be cancelled, or blocks the new one.
int restart_recipe(Context& context, const Project& project, Notifier& notifier, Store& store,
                   const RunOptions& options);

/// Restarts without a question if the run has failed with the same parameters, and all of its work
/// may run again. Returns the exit code; nullopt if that does not hold, and nothing was changed.
std::optional<int> replace_failed_run(Context& context, const Project& project, Notifier& notifier,
                                      Store& store, const RunOptions& options, const RunRow& row);

/// Returns the command's --here, --on and --update.
CommandLine::Options typed_placement(const Arguments& arguments);

}  // namespace runbook
