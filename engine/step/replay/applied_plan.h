#pragma once
// Recognizes a plan that a step makes again after it has applied the earlier one. See PlanTraits.

#include "engine/step/replay/attempt_replay.h"

namespace runbook {

/// Returns the latest earlier result of the call that a finished once call has applied, or null.
const Json* find_applied_plan(const AttemptReplay& replay, const MadeCall& call);

}  // namespace runbook
