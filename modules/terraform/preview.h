#pragma once
// Presents `apply` and `destroy` in a dry run.

#include "engine/module/module.h"

namespace runbook::terraform {

/// Returns the changed attributes of each resource, without the values that terraform marks as
/// sensitive. `plan` is the result of show_plan().
std::vector<Difference> resource_differences(const Json& plan);

/// Lists the actions and warnings of the plan that `prepare` selects, with a diff for each resource
/// that is created, updated or replaced. Sensitive values are hidden. Throws as `prepare`, which
/// writes only to the sandbox in a dry run.
Task<Preview> preview_apply(Call& call, Task<Intent> (*prepare)(Call& call));

/// Returns the command line for `arguments` in the call's workspace, followed by the option `args`.
std::string describe_command(Call& call, std::vector<std::string> arguments);

}  // namespace runbook::terraform
