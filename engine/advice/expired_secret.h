#pragma once
// A finished read keeps its secret for the whole run, although a token expires.

#include <string>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// If the failed step has used secrets that finished reads produced, adds a variant of the first
/// `resume` that repeats those reads, and keeps the other finished steps.
void add_renewal_of_secret(RankedAnswers& answers, const RunState& state, const std::string& run,
                           const StepState& failed);

}  // namespace runbook
