#pragma once
// Describes the earlier decisions on a question, and what has changed since the last one.

#include <string>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the decisions on an open question and the changes since the last, under two headings.
/// Returns no lines for a question that is asked for the first time.
std::vector<std::string> earlier_decision_lines(const Question& question);
/// Returns lines such as "amount: 10 -> 99" for what `asked` shows differently. Long lists of
/// differences are shortened.
std::vector<std::string> changes_since_decision(const QuestionDecision& decision,
                                                const event::GateOpened& asked);

}  // namespace runbook
