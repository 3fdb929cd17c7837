#pragma once
// Finds the side effects in a recipe's source that an incomplete plan did not evaluate.

#include "engine/base/secrets/redactor.h"
#include "engine/plan/planner.h"

namespace runbook {

/// Fills `may_also_run` and `remaining_steps`, or adds a note if the source cannot be analysed.
void add_unreached_calls(const PlanRequest& request, const Redactor& redactor, Plan& plan);

}  // namespace runbook
