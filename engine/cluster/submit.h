#pragma once
// Submits a run to a cluster. The submission is durable before its job is created, so a crash in
// between leaves a run that `resume` submits again.

#include <string>
#include <string_view>

#include "engine/base/error.h"
#include "engine/cluster/cluster_context.h"
#include "engine/cluster/job_request.h"
#include "engine/cluster/launcher.h"
#include "engine/cluster/run_draft.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// The start of the events that a follower shows.
struct FollowedRun {
  std::string run;
  Sequence after = 0;
};

/// Records a new run with the project's files, and creates its job. Throws the errors of
/// draft_run(), select_files(), record_submitted_run() and the launcher.
FollowedRun submit_new_run(const ClusterContext& context, const ClusterLauncher& launcher,
                           const RunOptions& options);

enum class Resubmission {
  resume,       ///< without new flags, the job keeps those of a job that has not finished
  update,       ///< also records the local files
  after_input,  ///< the job keeps the previous job's flags, such as --timeout
};

/// Submits the next job of `options.run`, and removes the job that it supersedes. A run that was
/// last executed outside a cluster gets the local files. Throws Error(run_locked) if a process is
/// executing the run, Error(lock_held | unfinished_run) if another run has its lock, and
/// Error(store_restored) if the database has lost events. Prints the settings that differ from the
/// previous job's. `after_input` throws as reject_answer_obstacles() does, with `marked` as in
/// AnswerSession.
FollowedRun submit_again(const ClusterContext& context, const ClusterLauncher& launcher,
                         const RunOptions& options, Resubmission kind,
                         std::string_view marked = {});

/// Returns whether the latest job is still to execute the run, or could not start to.
bool has_unfinished_request(const RunState& state);

/// Returns the ID of the run if the error is that its job could not be created; otherwise "".
std::string run_without_job(const Error& error);

/// Replaces a bare `runbook resume` in the hint with the command that submits this run again.
Error with_run_in_hint(Error error, const std::string& run, Purpose purpose);

}  // namespace runbook
