#pragma once
// Keeps `mark` and `skip` from silently discarding a step's result, or missing its payment.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns whether the step has a result that `mark done` keeps if it is given none.
bool has_own_result(const StepState& step);

/// Throws Error(record_protected) if the step has succeeded, or is marked as done
/// and has no open payment.
void reject_succeeded_step(const RunState& state, const std::string& run, const StepState& step);

/// Returns a line, with a leading newline, about the result that a mark or skip keeps or replaces;
/// nothing if there is none. `marked` is the result of `mark done`, and otherwise null.
/// If the run is `driven`, its state has unmasked credentials, so the line shows no value.
std::string result_note(const RunState& state, const StepState& step, const Json* marked,
                        bool driven);

}  // namespace runbook
