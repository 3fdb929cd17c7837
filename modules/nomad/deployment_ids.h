#pragma once
// Identifies the job version that a call has created or reverted. See ReplayTraits::deploys.

#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook::nomad {

std::vector<std::string> deployed_ids(const Json& options, const Json& result);
std::vector<std::string> rolled_back_ids(const Json& options, const Json& result);

}  // namespace runbook::nomad
