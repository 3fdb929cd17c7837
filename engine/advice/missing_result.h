#pragma once
// The answers for a failure that follows the mark of a call or a step without its result.

#include <string>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// A resume replays a call that was marked as done, so only another mark can supply its result.
void add_mark_with_result(RankedAnswers& steps, const RunState& state, const std::string& run,
                          const StepState& failed);
/// Adds the mark that supplies the result of the latest step that a mark has left without one, if
/// the recipe's own code has failed. `failed` is null for a failure between steps.
void add_mark_with_step_result(RankedAnswers& steps, const RunState& state, const std::string& run,
                               const StepState* failed);

}  // namespace runbook
