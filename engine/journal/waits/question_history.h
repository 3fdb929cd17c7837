#pragma once
// The part of the fold that keeps a question's decisions, and notes the events that may change the
// values that it shows.

#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the step's latest question, even if a rewind has forgotten it; null if there is none.
const Question* latest_question(const RunState& state, std::string_view path);

/// Replaces the question of the event's step, and keeps its decisions.
void note_question(RunState& state, const Event& event, event::GateOpened asked);
/// Updates the history of the questions. REQUIRES: the event is not applied
/// yet.
void fold_question_history(RunState& state, const Event& event);

}  // namespace runbook
