#pragma once
// Submissions of a run to a cluster. They are value.recorded events, which a colleague's older
// version can read, with these functions:
//
//   submission      { number, cluster, job, place, actor, request, continues }. It supersedes the
//                   previous one. With `continues`, it has the request and progress of that one.
//   submission end  the error that ended the latest submission without a session
//   inputs          { parameters, sources, secrets }: completes these members of run.created with
//                   the values that only the cluster has
//
// A job's session has the option `submission`. The end of that session also ends the submission,
// unless it is to be retried, so no crash can separate the two.

#include <string_view>

#include "engine/base/json.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// The option of session.started that has the number of the job's submission.
inline constexpr const char* kSubmission = "submission";

/// RunRow::exit of an unfinished run with an open submission. Its RunRow::state is `running`.
inline constexpr int kExitWhileSubmitted = -2;

/// Returns whether the run's next session is submitted to a cluster by default.
inline bool runs_on_cluster(const RunState& state) {
  return state.submission && !state.submission->is_taken_local;
}
/// Returns whether a job is executing the run, or is expected to.
inline bool is_submitted(const RunState& state) {
  return state.submission && state.submission->is_open;
}
inline bool is_undo_submitted(const RunState& state) {
  return is_submitted(state) && string_field(state.submission->request, "purpose") == "undo";
}
inline bool is_submitted(const RunRow& row) {
  return row.exit == kExitWhileSubmitted;
}
/// Returns whether the run was created by a submission, and no session has started yet.
inline bool awaits_first_session(const RunState& state) {
  return state.submission && state.sessions == 0;
}
inline bool is_job_session(const event::SessionStarted& session) {
  return session.options.contains(kSubmission);
}

/// Returns whether the submission stays open after this end of the current session.
bool outlasts_session(const RunState& state, const event::SessionEnded& ended);

/// Updates RunState::submission. Returns true if the event is one of the records above, and needs
/// no other handling. Throws Error(journal_corrupt).
bool fold_submission(RunState& state, const Event& event);

}  // namespace runbook
