#pragma once
// Lets a probe look in this session's project for a call that began at another location.

#include "engine/journal/locations/run_locations.h"
#include "engine/lua/calls/primitive.h"

namespace runbook::lua {

/// Returns the call with its options of Type::path at the present location. Other arguments and
/// the intents are unchanged.
CallState with_present_paths(const RunLocations& locations, CallState call, Primitives& primitives);

}  // namespace runbook::lua
