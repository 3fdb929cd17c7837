#pragma once
// TOML as data.

#include <string_view>

#include "engine/base/json.h"

namespace runbook {

/// Returns the table of all keys; dates and times are texts: "2026-11-20T17:09:20Z". Throws
/// Error(toml_invalid), which names `what`, line and column, also for infinite numbers and NaN.
Json parse_toml(std::string_view text, std::string_view what);

}  // namespace runbook
