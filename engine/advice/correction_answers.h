#pragma once
// The answers to the question about a correction, in the order in which people see them: the one
// that applies the change is first, unless it repeats a finished once call.

#include <string>

#include "engine/advice/suggestion.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns `resume` with --from for this step, as an answer that applies a change.
Suggestion answer_from_step(const RunState& state, Suggestion resume, const std::string& step);

/// Returns the commands that apply the changes which `outdated` records; none if it has none. They
/// extend `resume`. The first is recommended if it is harmless, and is otherwise a --from.
/// `outdated` is `state`, or a copy with findings that a rejected session cannot record.
Suggestions applying_answers(const RunState& state, const RunState& outdated,
                             const Suggestion& resume);

/// Replaces the --rerun answers to a correction with those, in that order. Other lists are
/// returned as they are.
Suggestions with_change_applied_first(const RunState& state, Suggestions answers);

}  // namespace runbook
