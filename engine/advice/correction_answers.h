#pragma once
// The answers to the question about a correction, in the order in which people see them: the one
// that applies the change is first, unless it repeats a finished once call.

#include <string>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// The RankedAnswer::name of a --from that starts before the outdated steps.
inline constexpr const char* kFromFirstStep = "--from-first-step";

/// Returns `resume` with --from for this step, as an answer that applies a change.
RankedAnswer answer_from_step(const RunState& state, RankedAnswer resume, const std::string& step);

/// Returns the commands that apply the changes which `outdated` records; none if it has none. They
/// extend `resume`. The first is recommended if it is harmless, and is otherwise a --from.
/// `outdated` is `state`, or a copy with findings that a rejected session cannot record.
RankedAnswers applying_answers(const RunState& state, const RunState& outdated,
                               const RankedAnswer& resume);

/// Replaces the --rerun answers to a correction with those, in that order. Other lists are
/// returned as they are.
RankedAnswers with_change_applied_first(const RunState& state, RankedAnswers answers);

/// An early step may clean up what the failed one has left, so a harmless start from the first step
/// is the last answer.
void add_answer_from_first_step(RankedAnswers& answers, const RunState& state,
                                const std::string& run);

}  // namespace runbook
