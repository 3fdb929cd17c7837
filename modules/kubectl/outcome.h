#pragma once
// Reads what kubectl says it did, one object a line: "deployment.apps/web configured".

#include "engine/module/module.h"

namespace runbook::kubectl {

/// Returns the fields that name an object (kind, namespace and name), and then `more`.
std::vector<Field> object_fields(std::vector<Field> more);

/// Returns a list of { kind, namespace, name, outcome } in the order of the lines, and skips other
/// lines. `kind` is as kubectl names it ("deployment.apps"). `namespace` is that of the call; it is
/// absent for kinds that are in none, and with all_namespaces = true.
Json outcomes_of(const Call& call, std::string_view out);
/// Returns the first of them. Throws Error(Code::tool_output), effect unknown, if there is none.
Json outcome_of(const Call& call, std::string_view out);

}  // namespace runbook::kubectl
