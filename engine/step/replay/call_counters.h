#pragma once
// Equal once calls, and values such as uuid(), are matched by their count in the attempt. Those
// that belong to a skipped call must still be counted.

#include <string>
#include <utility>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/step/scope.h"

namespace runbook {

/// The primitive and the fingerprint of each call.
using OnceCalls = std::vector<std::pair<std::string, std::string>>;

/// Returns the counters of a call that has just ended, and has made these once calls.
Json saved_counters(const Attempt& attempt, const OnceCalls& calls);
/// Advances the attempt as if that call had been made. Does nothing for null.
void restore_counters(const RunState& state, Attempt& attempt, const Json& counters);

}  // namespace runbook
