#pragma once
// Reports the specification that a call changes, so that a resume notices a reverted job.

#include <string>

#include "modules/nomad/agent.h"

namespace runbook::nomad {

/// Returns the DeploymentChange::id of the job with the `id` and `namespace` of this intent.
std::string deployed_job_id(const Call& call, const Json& intent);

/// Returns a digest of a specification without its counts, which an autoscaler may change. It is
/// empty if the job is null or stopped.
std::string job_content(Json job);

/// Reports the change of this intent, unless its job is a batch job. `before` is the job's present
/// content. REQUIRES: not in a probe.
Task<void> begin_job_change(Call& call, Json intent, std::string before);
/// Reports that the call has deployed the `content` of this intent.
void finish_job_change(Call& call, const Json& intent);
/// Call this before stopping or reverting the job of this intent.
Task<void> withdraw_job(Call& call, Json intent);

/// Implements Function::read_back.
Task<std::string> read_back_job(Call& call);

}  // namespace runbook::nomad
