#pragma once
// Reads the intent that apply.cc prepares for `apply` and `destroy`.

#include "modules/terraform/saved_plan.h"

namespace runbook::terraform {

/// Returns the result of the call, without its warnings.
Json result_of(const Json& intent);
/// Returns the plan that terraform is given, or nullopt if there is nothing to apply.
std::optional<SavedPlan> applied_plan(Call& call, const Json& intent);
/// Returns { failed_checks, warnings } of the requested plan.
Json planned_warnings(Call& call, const Json& intent);
/// Removes the requested plan and those that were begun, once all is applied: they hold secrets.
void forget_plans(Call& call, const Json& intent);

}  // namespace runbook::terraform
