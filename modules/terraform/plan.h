#pragma once
// Makes plans, for `plan`, `apply` and `destroy`.

#include "modules/terraform/saved_plan.h"
#include "modules/terraform/variables.h"

namespace runbook::terraform {

/// A request for a plan.
struct PlanRequest {
  std::vector<std::string> arguments;  ///< -destroy, -target=ADDRESS …
  Variables variables;
  std::vector<std::string> var_files;  ///< recorded: ephemeral variables are read from them again
};

/// Returns the request that the options describe; with `destroys`, a plan to delete everything.
PlanRequest request_of(const Call& call, bool destroys);

/// Makes a plan, and shows the differences in the step's log. Throws Error: terraform_workspace if
/// there is no state yet, unless the recipe says that it may be new or the plan is to delete all;
/// terraform_config if `vars` has a variable that is not declared; and as store_unsaved_state(),
/// which it calls first, and tool::run(). REQUIRES: make_ready().
Task<SavedPlan> make_plan(Call& call, PlanRequest request);

/// Returns what terraform shows of a saved plan, with all values in it. Throws as read_json().
/// REQUIRES: make_ready(), and the plan's file is there.
Task<Json> show_plan(Call& call, const SavedPlan& plan);

}  // namespace runbook::terraform
