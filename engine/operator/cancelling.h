#pragma once
// Ends a run for good that is not done. First cancel.requested is recorded; then a session of
// Purpose::cancel runs what the record has registered as `finally`, and nothing else.

#include <optional>
#include <string>

#include "engine/session/prepared_run.h"

namespace runbook {

/// The exit code of a command that was executing the run when an operator cancelled it.
inline constexpr int kExitOfCancelledSession = 143;

/// Stops the session, and its children like the second Ctrl-C, so that drive() goes on with a
/// session of Purpose::cancel; does nothing in such a one. REQUIRES: cancel.requested is recorded,
/// and whoever sent it has a reply, since the loop ends soon.
void request_cancel(EngineParts& parts);

/// Records cancel.requested, unless it is there.
void record_cancel(EngineParts& parts, const std::string& reason);

/// Records the exit code with which this session of a cancel ends if it succeeds.
void record_cancel_exit(EngineParts& parts, int exit);
/// Returns the exit code of a resume that finishes the run's cancel, or repeats its `finally`.
int resumed_cancel_exit(const RunState& state);

/// Makes sure that no payment which the run has signed can still happen. Throws SessionStop if that
/// cannot be done, and Cancelled. With `force` it only tells the operator which may still happen.
Task<void> settle_payments(EngineParts& parts, bool force);

/// Returns whether the run was cancelled and has not ended yet.
bool is_cancelled(const RunState& state);

/// Returns the error that ended the latest session, if that session executed the recipe.
std::optional<Error> last_recipe_error(const RunState& state);

/// Throws SessionStop if the replay of a cancel or an undo has ended before the recorded steps did,
/// because it would miss the finally handlers that the recipe registers later.
void check_finally_replay(const PreparedRun& run, const RunOptions& options,
                          const std::optional<Error>& failure,
                          const std::optional<Error>& last_error);

/// Replays the recipe to collect its finally functions. If a read outside steps fails, such as in
/// `setup`, the later ones cannot be found, so this throws SessionStop. It only warns if no step
/// has started, or if the run itself stopped there with `last_error` and started no step after it.
Task<void> replay_for_cancel(PreparedRun& run, const RunOptions& options,
                             const std::optional<Error>& last_error);

/// Says that the `on_fail` handlers do not run. REQUIRES: replay_for_cancel() has registered them.
void report_skipped_handlers(const PreparedRun& run);
/// Returns whether a cancel runs a `finally` handler or the probe of an open call. REQUIRES: the
/// recipe has been replayed.
bool has_handler_to_run(const PreparedRun& run);

}  // namespace runbook
