#pragma once
// Writes a submission, and the run that it creates, to the journal. No session is involved.

#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/cluster/cluster_context.h"
#include "engine/cluster/run_draft.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Records the run and its first submission in one commit, after `archive` if that is not empty.
/// Throws Error(unfinished_run | lock_held | run_locked | once_for_ended) if a run blocks it.
void record_submitted_run(const ClusterContext& context, const RunDraft& draft,
                          const Submission& first, const std::string& archive);

/// Returns the record of a submission. With `continues`, it keeps the previous one's progress.
event::ValueRecorded submission_event(const Submission& submission, bool continues);

/// Ends the open submission without a session. REQUIRES: the run's lock.
void end_submission(const ClusterContext& context, const std::string& run, const Error& cause);

/// Appends events of the run itself in one commit. REQUIRES: the run's lock.
void append_run_events(const ClusterContext& context, const std::string& run,
                       const std::vector<Payload>& payloads);

}  // namespace runbook
