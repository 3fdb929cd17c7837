#pragma once
// What tells the runs of one recipe apart.

#include <string>

#include "engine/base/json.h"
#include "engine/journal/run_state.h"

namespace runbook::web {

/// Returns the parameters of the latest session that hold no secret.
Json public_parameters(const RunState& state);
/// Returns those of them that came neither from a default nor from the profile.
Json given_parameters(const RunState& state);
/// Returns "region=eu  version=1.4.0", with long values shortened.
std::string parameters_line(const Json& values);

}  // namespace runbook::web
