#pragma once
// Identifies the revision that a call has created or rolled back. See ReplayTraits::deploys.

#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook::helm {

std::vector<std::string> deployed_ids(const Json& options, const Json& result);
std::vector<std::string> rolled_back_ids(const Json& options, const Json& result);

}  // namespace runbook::helm
