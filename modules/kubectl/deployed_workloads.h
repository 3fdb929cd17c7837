#pragma once
// Reports the pod templates that a call changes, so that a resume notices a reverted workload.

#include <string>
#include <string_view>
#include <vector>

#include "engine/step/replay/rules/deployment_log.h"
#include "modules/rollback_rule.h"
#include "modules/tool.h"

namespace runbook::kubectl {

/// The `kind` of a Helm release in deployment_id().
inline constexpr std::string_view kReleaseKind = "helm release";

/// Returns the DeploymentChange::id of an object in the call's cluster.
std::string deployment_id(const Call& call, std::string_view space, std::string_view kind,
                          std::string_view name);
/// Does the same for a live object.
std::string live_object_id(const Call& call, const Json& object);
/// Returns a change with the fields that select the call's cluster and this namespace.
DeploymentChange change_in_namespace(const Call& call, const std::string& space);

/// Returns the revision of a live workload. Only a Deployment states its number.
tool::ObjectRevision live_revision(const Call& call, const Json& workload);
/// Records that a wait for this object has failed, so that a rollback passes over its revision.
Task<void> note_failed_wait(Call& call, Json object);

/// Records that the call keeps the content of this live workload's pod template.
Task<void> note_kept_template(Call& call, Json workload);
/// Does the same for the workloads of a command that had this `outcome`.
Task<void> note_kept_templates(Call& call, tool::Command command, Json outcome);

/// Reads the workloads of an apply or a patch before and after its command.
class WorkloadChanges {
 public:
  explicit WorkloadChanges(Call& call) : call_(call) {}

  /// Call this only for a command that may change a pod template.
  Task<void> begin(tool::Command command);
  /// Does nothing without begin().
  Task<void> finish(bool may_have_changed);
  /// Call this if the command has succeeded. Otherwise, its own error usually has the same cause.
  void report_failed_read() const;

 private:
  Call& call_;
  bool has_begun_ = false;
  tool::Command command_;
  std::string read_problem_;
  std::vector<Json> before_;
};

/// Reports the live workload as the result of a begun change. It also works in a probe.
void finish_workload_change(Call& call, const Json& workload);

/// Ends the checks of these live objects, and of the workloads that belong to them.
Task<void> withdraw_objects(Call& call, std::vector<Json> objects);
/// Does the same for the objects that this command is about to delete.
Task<void> withdraw_selection(Call& call, tool::Command deletion);

/// Implements Function::read_back.
Task<std::string> read_back_workload(Call& call);

}  // namespace runbook::kubectl
