#pragma once
// What tells the runs of one recipe apart.

#include <filesystem>
#include <string>

#include "engine/base/json.h"
#include "engine/journal/run_state.h"
#include "engine/recipe/env_variables.h"

namespace runbook::web {

/// Returns the parameters of the latest session that hold no secret.
Json public_parameters(const RunState& state);
/// Returns those of them that came neither from a default nor from the profile.
Json given_parameters(const RunState& state);
/// Returns the variables of a recipe's env files. A session reports a missing or invalid file.
VariableValues env_file_variables(const Header& header, const std::filesystem::path& root);
/// Returns "region=eu  version=1.4.0", with long values shortened.
std::string parameters_line(const Json& values);

}  // namespace runbook::web
