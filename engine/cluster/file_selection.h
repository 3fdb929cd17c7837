#pragma once
// Selects the project files that a run takes to a cluster.

#include <string>

#include "engine/base/json.h"
#include "engine/cluster/cluster_context.h"
#include "engine/files/file_archive.h"
#include "engine/recipe/cluster_settings.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Reads the files of `git ls-files` and `include`, except those of `exclude`, and in any case
/// runbook.yaml and the recipe's Lua sources. Calls check_missing_inputs()
/// with `paths` (Inputs::paths). Throws Error(cluster_files).
FileArchive select_files(const ClusterContext& context, const ClusterSettings& cluster,
                         const RunOptions& options, const Json& paths);

/// Returns "12 files (3.4 MiB)".
std::string archive_summary(const FileArchive& files);

}  // namespace runbook
