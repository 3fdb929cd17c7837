#pragma once
// The finished steps that the options of a session discard.

#include <string>

#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Returns whether --rerun or --from discards the step's result.
bool is_discarded_by(const RunOptions& options, const RunState& state, const std::string& step);

}  // namespace runbook
