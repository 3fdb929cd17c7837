#pragma once
// The commands to suggest when a run needs a decision: about an unknown outcome, a question, the
// items of a loop or a cluster job.

#include <string>
#include <string_view>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the suggestions for a run in the phase `unknown` that has no replay conflict.
RankedAnswers steps_for_unknown(const RunState& state, const std::string& run);
/// Returns the suggestions for a run in the phase `waiting`, without questions that have expired.
RankedAnswers steps_for_waiting(const RunState& state, const std::string& run, Timestamp now);
/// Returns those for a run whose job has not started or has ended, and for one whose events a
/// restored database has lost.
RankedAnswers steps_for_submitted(const RunState& state, const std::string& run, bool is_job_over);
RankedAnswers steps_for_lost_events(const std::string& run);

/// Returns whether the step is an item whose failure was tolerated, or is inside such an item.
bool is_in_tolerated_item(const RunState& state, std::string_view path);
/// After RB1223, returns the step at which the first tolerated item failed; otherwise null.
const StepState* first_tolerated_cause(const RunState& state);
/// Adds `resume --retry-failed` after the first suggestion, if that is a resume and there are items
/// to retry.
void add_retry_of_items(RankedAnswers& steps, const RunState& state, const std::string& run);
/// Returns the suggestions after RB1223 or RB1224, and nothing after any other error.
RankedAnswers steps_for_loops(const RunState& state, const std::string& run);

}  // namespace runbook
