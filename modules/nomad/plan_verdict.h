#pragma once
// Decides whether a plan changes a job.

#include "modules/nomad/job_file.h"

namespace runbook::nomad {

/// Returns the verdict of a plan's "Diff", except that a new submitter's token is no change, and
/// neither is an unchanged scaling policy. `versions` are the job's, or empty if they cannot be
/// read. Throws as Agent::get().
Task<bool> changes_job(Agent& agent, const JobFile& file, const Json& diff, const Json& versions);

}  // namespace runbook::nomad
