#pragma once
// The short job of `runbook doctor --on`. It has the settings of a run's job, and reports through
// the cluster, because it may be unable to reach the database.

#include "engine/base/json.h"
#include "engine/cluster/launcher.h"

namespace runbook {

struct CheckJobResult {
  JobStatus status{};
  Json report = Json::value_t::null;  ///< what the job has passed to send_check_report(), or null
  Json remedy = Json::value_t::null;  ///< of the launcher's `inspect`, or null
};

/// Submits a job that runs `runbook doctor --in-job REQUEST`, waits until it has reported or cannot
/// continue, and removes it. Throws the errors of call_launcher().
CheckJobResult run_check_job(const ClusterContext& context, const ClusterLauncher& launcher,
                             const Json& request);

/// Inside the job: writes the report where the launcher's `inspect` finds it. Kubernetes keeps only
/// 4 KiB. Throws Error(file_unwritable).
void send_check_report(const Json& report);

}  // namespace runbook
