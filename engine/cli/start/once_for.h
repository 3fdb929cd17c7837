#pragma once
// What `run --once-for VALUE` does if the recipe already has a run for the value.

#include <optional>

#include "engine/cli/shared/command.h"
#include "engine/session/run_options.h"

namespace runbook {

inline constexpr CommandParameter kOnceForParameter{
    "--once-for", "TEXT",
    "run the recipe only once for this value, such as a date: do nothing if that run has "
    "succeeded, and resume it if it is unfinished",
    CommandParameter::Count::optional};

/// Returns the run that stands for options.once_for: it has succeeded, or can be resumed. Returns
/// nullopt if a new run is to start. Throws Error(run_locked) if the run is being executed,
/// Error(once_for_ended) if it was cancelled or undone and --fresh is not given, and
/// Error(parameters_changed) if it has another profile or limit, or succeeded with other
/// parameters.
std::optional<RunRow> existing_run_for(Context& context, Store& store, const RunOptions& options);

/// Reports, also in a GitHub job summary, that the value's run has succeeded.
void say_done_for(Context& context, Store& store, const RunRow& row);

}  // namespace runbook
