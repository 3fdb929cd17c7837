#pragma once
// Checks, before a session starts, whether a commit, a later run or a stop has superseded a run.

#include <optional>

#include "engine/cli/shared/command.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Reports a later run of the recipe that has succeeded, and asks at a terminal. Throws
/// Error(run_outdated) if the run must not continue.
void check_newer_run(Context& context, Store& store, const RunRow& row, const RunOptions& options);

/// For an automatic start: returns the error to stop with if the checkout is at another commit.
std::optional<Error> other_commit_error(const Context& context, Store& store, const RunState& state,
                                        const RunOptions& options);

/// For an automatic start: throws Error(unfinished_run) if an operator has stopped the run.
void reject_stopped_run(const Context& context, const RunState& state, const RunOptions& options);

}  // namespace runbook
