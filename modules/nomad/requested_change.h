#pragma once
// Records what a request of `run` does to a job that the run has changed before, so that promote,
// revert and a resume accept the new content as the run's own.

#include <string>

#include "modules/nomad/agent.h"

namespace runbook::nomad {

/// Returns the `id`, `namespace` and `versions` of the job that the request names, or null unless
/// the run has changed that job. Throws as Agent::get().
Task<Json> read_requested_job(Call& call);
/// Records a change if the job no longer has the content of `before`, which is the result above.
Task<void> record_requested_change(Call& call, Json before);

}  // namespace runbook::nomad
