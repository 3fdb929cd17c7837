#pragma once
// Combines the failures of several items into one error.

#include <string>
#include <vector>

#include "engine/base/error.h"

namespace runbook {

/// Returns an error whose message is `heading` and a line for each of the first ten failures.
/// `detail.failures` has all of them.
Error error_of_items(Code code, std::string heading, const std::vector<Error>& failures);

}  // namespace runbook
