#pragma once
// Identifies the workloads that a call has changed or rolled back. See ReplayTraits::deploys.

#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook::kubectl {

/// Returns whether a list of outcomes has a workload that is not "unchanged".
bool has_changed_workload(const Json& outcomes);

std::vector<std::string> deployed_ids(const Json& options, const Json& result);
std::vector<std::string> rolled_back_ids(const Json& options, const Json& result);

}  // namespace runbook::kubectl
