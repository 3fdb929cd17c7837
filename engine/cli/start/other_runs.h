#pragma once
// Checks, before a session starts, that a command for an old run is meant for that run.

#include "engine/cli/shared/command.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// For a `resume` that names no run, and has chosen `row` because `latest` has ended. May ask.
/// Throws Error(unfinished_run) if the run must be named.
void check_unnamed_run(Context& context, const RunRow& latest, const RunRow& row,
                       const RunOptions& options);

/// Reports a later run whose changes an undo could revert. Returns true if the operator has
/// confirmed the undo at a prompt. Throws Error(run_outdated) if it needs --despite.
bool check_later_changes(Context& context, Store& store, const RunRow& row, const RunState& state,
                         const RunOptions& options);

}  // namespace runbook
