#pragma once
// Decides whether a plan may be applied that deletes, replaces or forgets something.

#include "modules/terraform/saved_plan.h"

namespace runbook::terraform {

/// Returns whether the plan replaces the resource because this run's latest apply that created it
/// did not finish.
bool replaces_unfinished(Call& call, const SavedPlan& plan, const std::string& address);

/// Throws Error(Code::terraform_unapproved) if the plan loses something that `may_lose` does not
/// name, unless the option `approved` is the approval of this very plan, and not older than it.
/// Replacing a resource that this run left tainted is not a loss.
void refuse_losses(Call& call, const SavedPlan& plan);
/// Does the same for these losses alone.
void refuse_losses(Call& call, const SavedPlan& plan, std::vector<std::string> lost);

/// Returns the error with the advice to repeat the step that made the plan, and all later ones.
Error needs_new_plan(Error error, const SavedPlan& plan);
/// Throws such an error, before any change.
[[noreturn]] void reject_plan(Code code, std::string message, const SavedPlan& plan);

/// Returns the plan that the option `plan` names. Throws if it is missing, has been applied, or
/// belongs to another workspace. REQUIRES: make_ready().
SavedPlan get_plan(Call& call);

/// Returns { diffs, omitted_diffs }, as `plan` declares them. `plan` is the result of show_plan().
Json diffs_for_approval(Call& call, const Json& plan);

}  // namespace runbook::terraform
