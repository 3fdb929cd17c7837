#pragma once
// Implements `run --schedule`.

#include "engine/cli/shared/command.h"
#include "engine/cluster/cluster_context.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Creates or replaces the schedule, or prints its definition.
void apply_schedule(Context& context, const ClusterContext& cluster, const RunOptions& options);

}  // namespace runbook
