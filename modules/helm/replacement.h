#pragma once
// Detects that another operation has replaced what a revision deployed. Helm does not: its wait
// ends when the objects are ready, whoever has changed them, and it records the revision as
// deployed.

#include <optional>
#include <set>
#include <string>

#include "modules/helm/workloads.h"

namespace runbook::helm {

/// Returns how the revision `own`, which has this `record`, was replaced, or an empty string.
/// `before` has the release's workloads from before helm started, if they are known. Nothing is
/// read unless there is a newer revision, or a workload has changed more than once since then.
Task<std::string> replacement_of(Call& call, ReleaseState state, Revision own, Json record,
                                 std::optional<Json> before);

/// Returns the live `workloads` whose pod template differs from the record's manifest, such as
/// "Deployment/web". Defaults, webhooks and restarts are no difference. Throws if the cluster
/// rejects the dry run, because the answer is then unknown.
Task<std::set<std::string>> modified_workloads(Call& call, Json record, Json workloads);

}  // namespace runbook::helm
