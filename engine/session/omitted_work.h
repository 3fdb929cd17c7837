#pragma once
// Warnings about work that a successful session leaves out.

#include <string>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns a warning that names the finished finally steps which a --rerun of these steps does not
/// repeat; empty if there are none.
std::string kept_finally_warning(const RunState& state, const std::vector<std::string>& reruns);

}  // namespace runbook
