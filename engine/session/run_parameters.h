#pragma once
// Tells the runs of one recipe apart by their parameters.

#include <string>

#include "engine/base/json.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns "env=prod, region=eu" for the run's parameters that differ from `other` or, if that is
/// null, from their defaults. Omits secrets, and values that contain one.
std::string distinct_parameters(Store& store, const std::string& run, const Json& other = nullptr);

}  // namespace runbook
