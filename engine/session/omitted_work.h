#pragma once
// Warnings about work that a successful session leaves out.

#include <string>
#include <vector>

#include "engine/journal/next_action.h"

namespace runbook {

/// Returns a warning for each item that started, did not finish, and is no longer in its loop.
/// REQUIRES: the recipe has run to its end in the session of `view`.
std::vector<std::string> dropped_item_warnings(const RunState& state, const SessionView& view);

/// Returns a warning that names the finished finally steps which a --rerun of these steps does not
/// repeat; empty if there are none.
std::string kept_finally_warning(const RunState& state, const std::vector<std::string>& reruns);

}  // namespace runbook
