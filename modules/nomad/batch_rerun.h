#pragma once
// Decides whether run_job runs an unchanged batch job again. Nomad itself would run nothing.

#include "modules/nomad/agent.h"
#include "modules/nomad/verdict.h"

namespace runbook::nomad {

/// Returns whether the unchanged, live `version` is a batch job that must run again. Throws
/// Error(option_missing) if it has completed, and the option `rerun` does not decide, and
/// Error(option_invalid) if that asks for a sysbatch job, which Nomad cannot repeat. A job that
/// this call only waits for, because the run has started it, never runs again.
bool must_rerun(const Call& call, const Agent& agent, const JobVersion& version,
                const JobSnapshot& now);

/// Records the index of the call's batch job while no call of the run has seen it complete, and
/// then null. Does nothing for other jobs.
Task<void> note_unfinished_batch(Call& call, Json index);

}  // namespace runbook::nomad
