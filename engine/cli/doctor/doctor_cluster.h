#pragma once
// The entries of `clusters` in runbook.yaml, as seen from the submitter's machine.

#include <string>
#include <vector>

#include "engine/cli/doctor/doctor.h"

namespace runbook {

/// Validates each entry, without contacting its cluster.
void check_cluster_entries(const Context& context, const Project& project,
                           std::vector<Finding>& findings);
/// Implements --on. Throws Error(cluster_invalid | cancelled).
std::vector<Finding> check_cluster(const Context& context, const Project& project);
/// Implements --on with --print, offline. Throws Error(cluster_invalid).
std::string cluster_policy(const Context& context, const Project& project);

}  // namespace runbook
