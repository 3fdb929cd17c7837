#pragma once
// Shows a run that a cluster job executes, from its journal and logs in the store.

#include <chrono>

#include "engine/cluster/cluster_context.h"
#include "engine/cluster/submit.h"
#include "engine/journal/run_observer.h"

namespace runbook {

/// Shows the run until its submission ends, and returns the end of its last session. Otherwise the
/// report has the phase `running` and either an error, such as job_not_started or job_lost, or no
/// error and the exit code of the signal that has detached this process. Never changes the run.
RunReport follow_run(const ClusterContext& context, const FollowedRun& followed,
                     std::chrono::milliseconds start_timeout, RunObserver& view);

}  // namespace runbook
