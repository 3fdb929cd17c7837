#pragma once
// Compares a `run` command with the unfinished run that it would continue.

#include <optional>
#include <string>

#include "engine/journal/run_state.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns both commits if the checkout is neither at the commit where the run started, nor at one
/// that the run has made. Returns nullopt if either commit is unknown.
std::optional<OtherCommit> find_other_commit(Store& store, const RunState& state,
                                             const RunOptions& options);

bool was_stopped_by_operator(const RunState& state);

/// Returns whether this checkout is not the only one that the run has used. A CI job that is
/// repeated in one workspace thus gets the same result each time.
bool has_left_first_directory(const RunOptions& options, const RunState& state);
/// Returns whether the run's last session has stopped for a changed file, and it may be cancelled.
bool is_blocked_by_file(const RunState& state, const std::string& run);

}  // namespace runbook
