#pragma once
// The approvals that a resume does not reopen, and therefore compares like finished steps.

#include "engine/step/session.h"

namespace runbook {

/// The entry of EditedValues::names for such a gate.
inline constexpr const char* kShownValue = "a shown value";

/// Returns whether the step is an approved gate that shows values, and is inside a finished step or
/// a group with a handled failure.
bool is_fixed_approval(const RunState& state, const StepState& step);

/// Records as outdated those that would now show something else than was approved. Unlike a
/// comparison of two versions of the recipe, this sees a new result of `setup`.
void record_changed_approvals(Session& session);

}  // namespace runbook
