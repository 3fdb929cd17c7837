#pragma once
// The record of a recipe's env files. It contains none of their values.

#include <string>

#include "engine/journal/records/record.h"

namespace runbook::records {

/// The fingerprint of their content, as the last session that ran a step has left it.
inline constexpr RunRecord<std::string> kEnvFiles{"later sources", "env files"};

}  // namespace runbook::records
