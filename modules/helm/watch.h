#pragma once
// Finds out what keeps a release from being ready, while helm waits for it and says nothing.

#include "modules/tool.h"

namespace runbook::helm {

struct WatchedRun {
  std::optional<Error> error;            ///< helm's, with the pod and the reason if a wait failed
  std::optional<Json> workloads_before;  ///< absent if they were not read
};

/// Runs helm, and meanwhile polls the objects that it waits for: running hooks and, unless `wait`
/// is "no", the release's Deployments, StatefulSets, DaemonSets and, with `wait_for_jobs`, Jobs.
/// Stops helm with kubernetes_will_not_heal if a changed object exceeds a limit. Throws Cancelled.
Task<WatchedRun> run_watched(Call& call, const tool::Tool& tool, tool::Command command);

/// Returns what is not ready yet, such as "Deployment/web": helm 3 calls a release deployed
/// although its pods may not be available. Returns none if the call does not wait, or may not see
/// it. Reads the `workloads` if they are absent. Throws a transient Error if the cluster does not
/// answer.
Task<std::vector<std::string>> unready_of(Call& call, std::optional<Json> workloads);
/// Waits for these, if there are any. Throws as kubectl::wait_for().
Task<void> wait_until_ready(Call& call, std::vector<std::string> workloads);

/// Returns why an object such as "Job/migrate" does not end: a pod, its reason and its last line.
/// Empty if that cannot be seen.
Task<std::string> problem_of(Call& call, std::string object);

}  // namespace runbook::helm
