#pragma once
// Applies Instruction::seen. The journal of an executing run grows constantly, so only the events
// that concern the instruction count there.

#include "engine/journal/run_state.h"
#include "engine/operator/instruction.h"

namespace runbook {

/// Throws Error(run_changed) if, after the event that the operator saw:
/// - for an answer: the question was asked again, with the same or another digest;
/// - in a run that is `driven`: a session started, or the instruction's step started or ended;
/// - otherwise: any event was recorded.
void reject_stale(const RunState& state, const Instruction& instruction, bool driven);

}  // namespace runbook
