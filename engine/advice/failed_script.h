#pragma once
// The suggestions for a failed script that has finished some of its commands.

#include <string>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the command that repeats a failed command. A partly done script also needs --repeat.
RankedAnswer repeat_of_failed_command(const RunState& state, const std::string& run);
/// Returns `status` and the answers, of which none is recommended.
RankedAnswers steps_for_partial_script(const RunState& state, const std::string& run,
                                       const StepState& failed);
/// Returns those if the run has failed in a script that a plain resume would not repeat.
RankedAnswers answers_for_failed_script(const RunState& state, const std::string& run);

}  // namespace runbook
