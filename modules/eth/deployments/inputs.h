#pragma once
// A readable summary of what a contract was deployed from, to show why a deployment differs.

#include <string>

#include "engine/module/module.h"
#include "modules/eth/contracts/artifact.h"

namespace runbook::eth {

/// Returns short strings by label, such as "bytecode" and "argument owner". Has no secrets.
Json deployment_inputs(const Call& call, const Artifact& artifact);
/// Returns one line for each input that differs. Each line starts with a newline.
std::string inputs_difference(const Json& recorded, const Json& wanted);

}  // namespace runbook::eth
