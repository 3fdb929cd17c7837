#pragma once
// The records of a recipe's env files. They contain none of their values.

#include <string>
#include <vector>

#include "engine/io/process/added_variables.h"
#include "engine/journal/records/record.h"

namespace runbook::records {

/// The fingerprint of their content, as the last session that ran a step has left it.
inline constexpr RunRecord<std::string> kEnvFiles{"later sources", "env files"};
/// Their names, as those of a step's inputs.
inline constexpr RunRecord<std::vector<std::string>> kEnvFileNames{"later sources", "env names"};
/// By the name of a variable that `env` has taken from the files, or has missed there.
inline constexpr RunRecord<bool> kEnvFromFiles{"later sources", "env from files "};

}  // namespace runbook::records

namespace runbook {

/// Returns whether `env` takes the variable from the files. A later export does not change that,
/// just as it does not change a recorded value.
inline bool follows_env_files(const RunState& state, const std::string& name) {
  return is_left_to_env_files(name) ||
         (records::kEnvFromFiles.exists(state, name) && !added_variable_files().empty());
}

}  // namespace runbook
