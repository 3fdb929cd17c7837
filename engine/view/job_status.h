#pragma once
// Describes the cluster job of a run, for `runbook status`.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// The cluster's report on a job. Every member may be empty.
struct JobStatus {
  /// pending, running, lost, ended or missing; unknown if the cluster could not be asked.
  std::string state;
  std::string node, reason, hint;
  std::string output;      ///< the last lines of a failed attempt
  Timestamp deadline = 0;  ///< when the job exceeds start_timeout

  /// Returns whether the cluster will not start the job again.
  bool is_over() const { return state == "lost" || state == "ended" || state == "missing"; }
  /// Returns "pending on n1: REASON".
  std::string text() const;
};

/// Returns the name of phase_now(), or "submitted" while the run waits for its job.
std::string_view shown_phase(const RunState& state, bool driven);
/// Returns why a run without a live session is not moving, if its submission is the cause.
std::string why_without_job(const RunState& state, Timestamp now);
/// Returns labelled rows that name the run's cluster and job; none for a local run.
std::vector<std::pair<std::string, std::string>> job_rows(const RunState& state,
                                                          const JobStatus& job, Timestamp now);
OrderedJson submission_json(const Submission& submission, const JobStatus& job);

}  // namespace runbook
