#pragma once
// Gives an existing run the files of this checkout, for `resume --update` and `resume --on`.

#include <vector>

#include "engine/cluster/cluster_context.h"
#include "engine/cluster/job_request.h"
#include "engine/journal/run_state.h"
#include "engine/recipe/cluster_settings.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Stores the archive, and updates `request`. Returns the events to append with the submission.
/// Throws Error(run_outdated) if this checkout may not supply the files.
std::vector<Payload> record_files_again(const ClusterContext& context,
                                        const ClusterSettings& cluster, const RunOptions& options,
                                        const RunState& state, JobRequest& request);

}  // namespace runbook
