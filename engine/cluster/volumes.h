#pragma once
// Deletes the working directories of runs that have ended. A directory is deleted only if this
// store knows that its run has ended, and never if it has local Terraform state. A failure is a
// warning, and a later command tries again.

#include <filesystem>
#include <string>

#include "engine/cluster/cluster_context.h"

namespace runbook {

/// Returns whether the run's directory on `volume` may be deleted. Warns of Terraform state in it.
bool is_workspace_unneeded(const ClusterContext& context, const std::string& run,
                           const std::string& volume);

/// Deletes the project's unneeded PersistentVolumeClaims in the cluster with this name.
void delete_unneeded_volumes(const ClusterContext& context, const std::string& cluster);

/// In the job of `run`: deletes its claim if the service account may, or the unneeded directories
/// in the `workspace` of its schedule.
void clean_job_workspace(const ClusterContext& context, const std::string& run,
                         const std::filesystem::path& workspace);

}  // namespace runbook
