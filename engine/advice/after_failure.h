#pragma once
// What a person can type after a failure, which depends on what the recipe did about it.

#include <string>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns `mark RUN STEP VERDICT`, with a placeholder for the reason.
RankedAnswer mark_suggestion(const std::string& run, const std::string& step, const char* verdict,
                             std::string meaning);
/// Returns the step that the last session's error names. Else the first one that is still open and
/// failed in the last session that had a failure; null if there is none.
const StepState* failed_step(const RunState& state);
/// Returns the steps that ran after `failed` had failed, and may be its error handling.
std::vector<const StepState*> reactions_to(const RunState& state, const StepState& failed);

/// Returns the command that goes on with what the last session was for. `failed` may be null.
RankedAnswer way_on(const RunState& state, const std::string& run, const StepState* failed);
/// Returns the commands by which a person says that a failed step was done by hand, or is to be
/// left out.
RankedAnswers steps_for_failed(const StepState& step, const std::string& run);
/// Returns all that a person can type now, the best first. REQUIRES: the last session failed, and
/// nobody has cancelled the run.
RankedAnswers steps_after_failure(const RunState& state, const std::string& run);

}  // namespace runbook
