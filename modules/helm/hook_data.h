#pragma once
// Compares the hook Secrets and ConfigMaps of a revision with a new rendering of the chart. Other
// objects may depend on their data, as a webhook does on a generated certificate.

#include <string>
#include <vector>

#include "engine/module/module.h"

namespace runbook::helm {

/// Returns why these hooks of a release record may not match a new rendering, or an empty string if
/// they do. Throws only transient errors.
Task<std::string> hook_data_difference(Call& call, std::vector<Json> hooks, bool is_install);

}  // namespace runbook::helm
