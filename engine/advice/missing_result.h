#pragma once
// The answer for a step that fails because a call was marked as done without its result.

#include <string>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// A resume replays a call that was marked as done, so only another mark can supply its result.
void add_mark_with_result(RankedAnswers& steps, const RunState& state, const std::string& run,
                          const StepState& failed);

}  // namespace runbook
