#pragma once
// Adapts the commands of engine/advice for people.

#include <string>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Puts the marks that decide an interrupted call before the first answer that needs one.
void add_marks_of_blocking_call(RankedAnswers& steps, const RunState& state);
/// Returns the command that precedes the answers if none of them is harmless.
RankedAnswer status_suggestion(const std::string& run);
/// Returns the commands for JSON, hints and notifications: with
/// each --yes that is needed, and after status_suggestion() where that applies.
RankedAnswers unattended_steps(const RunState& state, RankedAnswers steps);
/// Replaces rewinds with --from, and adds the command that starts over.
/// With `confirms`, each command has the --yes that it needs without a terminal.
RankedAnswers offered_steps(const RunState& state, const std::string& run, RankedAnswers steps,
                            bool confirms);
/// Returns those of the offered commands that a stop prints. `status` prints all.
RankedAnswers printed_steps(RankedAnswers steps);

}  // namespace runbook
