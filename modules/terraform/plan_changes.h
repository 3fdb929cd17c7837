#pragma once
// Reads from the JSON that terraform shows of a plan what the plan changes.

#include <vector>

#include "engine/base/json.h"

namespace runbook::terraform {

/// Returns { changes, outputs, actions, lost, drift, add, change, destroy }, as `plan` declares
/// them. It contains names but no values, since any value may be a secret. A replaced resource
/// counts in `add` and, unless the old object is only forgotten, in `destroy`.
Json summary_of(const Json& plan);

/// Returns the addresses of the changes and actions in the plan `rest` that the plan `approved`
/// does not have, or has with other values or another configuration. Both are results of
/// show_plan(). A resource that an approved change left tainted may be replaced.
std::vector<std::string> unapproved(const Json& approved, const Json& rest);

/// Returns whether one of the patterns is the address. * stands for any text, everything else for
/// itself.
bool is_named(const std::vector<std::string>& patterns, const std::string& address);

/// Returns the variables, and the resources to create or update, that have `directory` or a path
/// below it in a planned value. `plan` is the result of show_plan().
std::vector<std::string> users_of_path(const Json& plan, const std::string& directory);

}  // namespace runbook::terraform
