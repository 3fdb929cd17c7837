#pragma once
// The checks that the job of `runbook doctor --on` makes inside the cluster. The two sides can have
// different versions, so their JSON formats must stay compatible.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"
#include "engine/cli/doctor/doctor.h"

namespace runbook {

/// The submitter's side of each comparison. It contains no secret.
struct JobExpectations {
  std::string cluster{};
  std::string version{};
  std::vector<std::string> keys{};               ///< IDs
  std::map<std::string, std::string> secrets{};  ///< as in ClusterSettings
  std::string run{};                             ///< a run of the project, if it has any
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(JobExpectations, cluster, version, keys, secrets,
                                                run)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Finding, state, what, text, hint)

/// Implements --in-job. Writes nothing to the database. Throws Error(usage) outside a job.
std::vector<Finding> check_inside_job(const Project& project, const JobExpectations& expected);

}  // namespace runbook
