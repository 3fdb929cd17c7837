#pragma once
// Formats a value in full for a person who has to review it, such as the content of a gate.

#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// Returns a value of the journal as indented lines: one for each field, list item and line of a
/// string. Lists state their length. Nothing is truncated; control characters are removed. Returns
/// no lines for null.
std::vector<std::string> value_outline(const Json& value);

}  // namespace runbook
