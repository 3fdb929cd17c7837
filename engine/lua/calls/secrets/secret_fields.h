#pragma once
// Finds the secrets in a command's JSON output by field name, for tools whose responses have no
// fixed shape. An entry of the option `keep` that is a table is such a rule:
//
//   { name = "sts *", fields = { "SessionToken" } }   these fields, at any depth; * is the field
//   { name = "ssm *", fields = { "Value" }, where = { Type = "SecureString" } }   only in objects
//                                                     that also have these values
//   { name = "password", all = true }                 every string, or all output that is not JSON

#include <functional>
#include <string>

#include "engine/base/json.h"

namespace runbook::lua {

/// Stores a secret and returns its placeholder.
using HideSecret = std::function<std::string(const std::string& name, const std::string& value)>;

/// Returns whether an entry of `keep` is a well-formed rule.
bool is_field_rule(const Json& entry);

/// Removes the rules from `keep` and returns them as an array. If `keep` had only rules, it becomes
/// null.
Json take_field_rules(Json& keep);

/// Replaces each string that a rule matches with a placeholder, in `stdout` and in `value`. If a
/// rule matches in JSON output, `value` becomes the decoded document and `decoded` is set. It is
/// not an error if nothing matches. Throws Error(json_invalid) if output that may contain a secret
/// starts like JSON but cannot be parsed.
void hide_fields(const Json& rules, Json& result, const HideSecret& hide);

}  // namespace runbook::lua
