#pragma once
// Reads a workload's revisions, and tells which of them have failed.

#include <string>
#include <vector>

#include "modules/kubectl/connection.h"
#include "modules/kubectl/revisions.h"
#include "modules/rollback_rule.h"

namespace runbook::kubectl {

/// Returns the digest of the pod template; empty if the workload is missing or is being deleted.
std::string workload_content(const Json& workload);

/// Returns the revision of a live workload, without reading its history. Only a Deployment states
/// its number, and only a failed wait of the run counts against it.
tool::ObjectRevision live_revision(const Call& call, const Json& workload);
/// Records that a wait for this object has failed, so that a rollback passes over its revision.
Task<void> note_failed_wait(Call& call, Json object);

/// Returns the name of the ReplicaSet that has exceeded a Deployment's progress deadline, or an
/// empty string. After a rollback, that may belong to an earlier rollout.
std::string late_replica_set(const Json& workload);

struct WorkloadHistory {
  tool::ObjectRevision live;
  std::vector<Revision> revisions;          ///< the oldest first
  std::vector<tool::ObjectRevision> rated;  ///< the same revisions
};
Task<WorkloadHistory> read_workload_history(Call& call, Json workload);

/// Returns a kubectl command for the operator, such as `kubectl --context=… rollout history …`.
std::string rollout_command_text(const Call& call, const std::string& verb, const Json& workload);

}  // namespace runbook::kubectl
