#pragma once
// Reports the files and variables that a local run would use, and that a job would not have.

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/cluster/cluster_context.h"
#include "engine/files/file_archive.h"
#include "engine/recipe/cluster_settings.h"

namespace runbook {

/// Returns whether `exclude` names the path or a directory above it, or the path is never sent.
bool is_excluded(const ClusterSettings& cluster, const std::filesystem::path& name);

struct SubmittedInputs {
  const FileArchive& files;
  const Json& paths;                ///< Inputs::paths
  std::set<std::string> modules{};  ///< those that the recipe requires
  bool is_accepted = false;         ///< by --accept-changes, for a run that is already on a cluster
  std::vector<std::string> run_files{};  ///< those that earlier jobs have written
};

/// Prints warnings. Throws Error(cluster_files) if the job would lack the file of a parameter, or
/// an input that the tool of one of the modules loads automatically.
void check_missing_inputs(const ClusterContext& context, const ClusterSettings& cluster,
                          const SubmittedInputs& inputs);

}  // namespace runbook
