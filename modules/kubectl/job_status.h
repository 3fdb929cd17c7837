#pragma once
// Reads Jobs and their pods, and interprets their status.

#include <string>

#include "engine/module/module.h"

namespace runbook::kubectl {

bool is_job(const Json& object);
bool is_job_complete(const Json& job);
bool is_job_failed(const Json& job);

/// Returns whether deleting the Job would discard completed work or interrupt running work. False
/// if it has failed or its pods cannot start.
Task<bool> has_work_to_lose(Call& call, Json job);

/// Returns the Job of this name in the call's namespace, or null.
Task<Json> find_job(Call& call, std::string name);
/// Returns the Job's pods, oldest first, or null without permission to list them.
Task<Json> pods_of_job(Call& call, Json job);
/// Returns the events of the object with this UID, or none without permission to list them.
Task<Json> optional_events(Call& call, std::string uid);
/// Returns whether no container of the pod has started, because a volume cannot be mounted.
bool lacks_volume(const Json& pod, const Json& events);
Task<bool> may_patch_jobs(Call& call);

/// Returns a command for a hint, such as "kubectl --context=prod --namespace=web delete job/seed".
std::string job_command_text(const Call& call, std::string_view verb, const std::string& name);

}  // namespace runbook::kubectl
