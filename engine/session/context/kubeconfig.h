#pragma once
// Compares KUBECONFIG by the server and namespace that it selects. Each CI job may write the same
// configuration to another path, or another configuration to the same path. The default file
// counts once a command has opened it.

#include <vector>

#include "engine/session/context/differences.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// Records the present selection, if it differs from the recorded one.
void record_kubeconfig_target(EngineParts& parts);

/// Replaces a difference between the paths with that between the selections, if both are known.
void compare_kubeconfig_targets(const EngineParts& parts,
                                std::vector<ContextDifference>& differences);

}  // namespace runbook
