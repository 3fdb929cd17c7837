#pragma once
// Builds the Job that run_job creates.

#include <string>

#include "engine/module/module.h"

namespace runbook::kubectl {

/// Returns the Job that the call's manifest or CronJob describes. Throws Error(option_invalid)
/// unless that is exactly one Job.
Task<Json> read_job_manifest(Call& call);

/// Returns the manifest's `name`, or else its `generateName`.
std::string declared_job_name(const Json& manifest);
/// Returns the manifest's `name`, or else its `generateName` with a suffix from `mark`.
std::string new_job_name(const Json& manifest, const std::string& mark);

/// Creates the Job, or only validates it on the server, and returns it. Unless the manifest has a
/// podReplacementPolicy, a pod that is being deleted counts as failed only once it has failed.
Task<Json> submit_job(Call& call, Json manifest, bool is_dry_run);
/// Throws if the server would reject the Job after the present one of that name is deleted.
Task<void> validate_replacement(Call& call, Json manifest);

/// Suspends the Job, unless the manifest or a queue decides when it starts. Returns whether it did.
bool hold_job(Json& manifest);
/// Returns whether the Job is still suspended by hold_job().
bool is_job_held(const Json& job);
/// Returns the merge patch that reverts hold_job().
Json job_release_patch();

/// Keeps the TTL controller and the CronJob's history limits from deleting the Job as soon as it
/// finishes. Returns the merge patch that reverts this, or null if nothing was changed.
Json postpone_job_cleanup(Json& manifest);

/// Annotates the Job, so that the call can recognize it before it knows the UID.
void set_job_mark(Json& manifest, const std::string& mark);
std::string job_mark(const Json& job);

}  // namespace runbook::kubectl
