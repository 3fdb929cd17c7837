#pragma once
// Calls of a step that an operator has skipped or marked. The decision follows such a call when an
// edit renames its step or moves it, whatever the call's own outcome is.

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the call's own step if it is skipped or marked, or else such a step above it, or null.
const StepState* deciding_step(const RunState& state, const CallState& call);

/// Returns deciding_step() if its decision has taken the place of the call's result, and null if
/// the call has a result of its own.
const StepState* decision_instead_of_result(const RunState& state, const CallState& call);

}  // namespace runbook
