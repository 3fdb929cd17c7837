#pragma once
// Helpers for rollout_restart and rollout_undo.

#include <string_view>

#include "modules/kubectl/connection.h"

namespace runbook::kubectl {

/// Reads the call's workload. Throws if it does not exist, is paused, or has no rollouts.
Task<Json> object_to_roll(Call& call, std::string_view primitive);

/// Implements Function::identity, which ignores timeouts.
Json rollout_identity(Call& call);

Function undo_function();

}  // namespace runbook::kubectl
