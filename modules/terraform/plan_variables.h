#pragma once
// Passes variables again after a plan was saved. A plan stores the values of all variables except
// the ephemeral ones, which must be read again from where the plan got them.

#include <set>

#include "modules/terraform/saved_plan.h"
#include "modules/terraform/variables.h"

namespace runbook::terraform {

/// Returns the names of the variables that a plan does not store. `plan` is the result of
/// show_plan(); `declared` are the variables that the configuration files mark as ephemeral.
std::vector<std::string> ephemeral_in(const Json& plan, std::set<std::string> declared);

/// Adds `ephemeral` and `supplied` to the record of a new plan: the names of its ephemeral
/// variables, and of those among them that were given a value. REQUIRES: `about` has `arguments`
/// and `var_files`.
void record_ephemeral(Call& call, const Json& plan, Json& about);

/// Returns the variables for planning the rest of an interrupted plan. `shown` is its show_plan().
/// Throws Error(Code::terraform_config) if an ephemeral variable has lost its value.
Variables variables_for_rest(Call& call, const SavedPlan& plan, const Json& shown);

/// Adds the variables and the environment that `apply` needs for a saved plan. Throws as
/// variables_for_rest() and show_plan().
Task<void> add_apply_variables(Call& call, const SavedPlan& plan, tool::Command& command);

/// Throws Error(Code::option_invalid) if the call has `vars`, `var_files` or `args` with which the
/// plan was not made, and that would therefore have no effect. Also throws as show_plan().
Task<void> require_planned_inputs(Call& call, const SavedPlan& plan);

/// Returns the `var_files` with which the plan was made.
std::vector<std::string> variable_files_of(const Call& call, const SavedPlan& plan);

}  // namespace runbook::terraform
