#pragma once
// Waits for one Job to finish, copies its log, and reports why its pods are not running.

#include <optional>
#include <string>

#include "engine/module/module.h"

namespace runbook::kubectl {

struct JobEnd {
  Json job = Json::value_t::null;  ///< null if the Job was deleted or replaced
  std::optional<Error> failure{};  ///< kubernetes_job_failed, with the exit code and the last lines
  bool has_lost_pod = false;       ///< it has failed, but no failed pod was seen, as after a drain
  bool may_list_pods = true;
};

/// Throws kubernetes_not_ready at the call's timeout, and kubernetes_will_not_heal if the pods
/// cannot start. Both leave the Job in the cluster.
Task<JobEnd> watch_job(Call& call, std::string name, std::string uid);

/// Adds the outcome to the intent of run_job. A lost pod makes it unknown.
void record_job_end(const JobEnd& end, Json& intent);
/// Returns why the outcome of this intent is unknown.
std::string lost_job_text(const Json& intent);

}  // namespace runbook::kubectl
