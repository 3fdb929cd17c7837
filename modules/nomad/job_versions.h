#pragma once
// Describes the versions of a job to modules/rollback_rule.h. `versions` is from versions_of(), and
// `intent` has the job's `id` and `namespace`.

#include <cstdint>
#include <optional>
#include <string>

#include "modules/nomad/agent.h"
#include "modules/nomad/verdict.h"

namespace runbook::nomad {

/// Records that the call is about to register or stop a job. REQUIRES: not in a probe.
Task<void> record_job_change(Call& call, Agent& agent, Json intent, Json versions, bool is_stop);
/// Records whether that change has created a version. `job` is null if it could not be read.
void record_job_outcome(Call& call, const Json& intent, bool has_created_version, const Json& job);
void record_job_stop(Call& call, const Json& intent);
/// Returns whether the run has attempted to change the job.
bool has_job_changes(Call& call, const Json& intent);

/// Throws Error(nomad_changed) if the run has changed the call's job, and the live version does not
/// have the content that it left.
Task<void> require_own_content(Call& call, Agent& agent, Json versions);

/// Returns the number of the version that the call must restore, or nullopt if the run has left no
/// change to revert. Throws as RunChanges::choose_target(). Only in prepare.
Task<std::optional<std::int64_t>> choose_version(Call& call, Agent& agent, JobSnapshot now);
void finish_revert(Call& call);

}  // namespace runbook::nomad
