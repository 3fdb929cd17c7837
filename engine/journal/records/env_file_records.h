#pragma once
// The records of a recipe's env files. They contain none of their values.

#include <string>
#include <vector>

#include "engine/journal/records/record.h"

namespace runbook::records {

/// The fingerprint of their content, as the last session that ran a step has left it.
inline constexpr RunRecord<std::string> kEnvFiles{"later sources", "env files"};
/// Their names, as those of a step's inputs.
inline constexpr RunRecord<std::vector<std::string>> kEnvFileNames{"later sources", "env names"};

}  // namespace runbook::records
