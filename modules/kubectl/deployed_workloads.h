#pragma once
// Records what calls do to workloads, for the checks of waits and resumes, and for rollbacks.

#include <string>
#include <string_view>
#include <vector>

#include "engine/step/replay/rules/deployment_log.h"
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

/// Returns whether the run has applied or patched this workload. Scaling and restarts do not count.
bool has_deployed(Call& call, const Json& workload);
/// Returns whether the run may have changed this workload without recording it.
bool has_unrecorded_changes(Call& call, const Json& workload);

/// Records that the call keeps the content of this live workload's pod template.
Task<void> note_kept_template(Call& call, Json workload);
/// Does the same for the workloads of a command that had this `outcome`.
Task<void> note_kept_templates(Call& call, tool::Command command, Json outcome);

/// Reads the workloads of a call before and after its command.
class WorkloadChanges {
 public:
  explicit WorkloadChanges(Call& call) : call_(call) {}

  /// For an apply, or a patch that may change a pod template. `applier` is the field manager of an
  /// apply, which is rejected if a workload is being deleted.
  Task<void> begin(tool::Command command, std::string applier);
  /// `outcomes` are those that the command has printed. Does nothing without begin().
  Task<void> finish(bool may_have_changed, Json outcomes);

  /// For any other command. They read the workloads that the run has recorded, if there are any.
  Task<void> begin_command();
  Task<void> finish_command();

 private:
  Task<std::vector<Json>> read_workloads();
  Task<void> begin_change(Json workload, std::string applier);

  Call& call_;
  bool has_begun_ = false;
  bool has_failed_read_ = false;
  tool::Command command_;
  std::vector<Json> before_;
};

/// Reports the live workload as the result of a begun change. It also works in a probe.
void finish_workload_change(Call& call, const Json& workload, const Json& outcomes);

/// Ends the checks of these live objects, and of the workloads that belong to them.
Task<void> withdraw_objects(Call& call, std::vector<Json> objects);
/// Does the same for the objects that this command is about to delete.
Task<void> withdraw_selection(Call& call, tool::Command deletion);

/// Implements Function::read_back.
Task<std::string> read_back_workload(Call& call);

}  // namespace runbook::kubectl
