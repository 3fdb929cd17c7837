#pragma once
// The revisions of an object that is rolled out, and which of them its pods are made of. They say
// what a rollout can be undone to, and afterwards whether it was. Asks nobody.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook::kubectl {

/// A revision of an object.
struct Revision {
  std::int64_t number = 0;
  std::string print;      ///< of its pods' template
  std::string content{};  ///< template_content() of that template
  std::string name{};     ///< of its ReplicaSet or ControllerRevision
  Json pod_template = nullptr;
  Json annotations = nullptr;  ///< that the controller has copied from the workload
  bool is_serving = false;     ///< only a ReplicaSet states this
};

inline constexpr const char* kRestartedAt = "kubectl.kubernetes.io/restartedAt";

/// Returns the number in a revision annotation, or 0.
std::int64_t revision_number(const std::string& text);

/// Returns whether a kind, such as "deployment.apps", is a long-running workload with revisions.
bool has_rollouts(const std::string& kind);

/// Returns the kind that keeps the revisions of an object: "replicasets.apps" for a deployment,
/// "controllerrevisions.apps" for others.
std::string keeper_of(const Json& object);

/// Returns the revisions in the list `found` that belong to the object, the oldest first.
std::vector<Revision> revisions_of(const Json& object, const Json& found);

/// Returns a pod template without what the cluster adds to it.
Json plain_template(Json pod_template);
/// Does the same without the annotation of a restart, which neither deploys nor reverts anything.
Json released_template(Json pod_template);
/// Returns a fingerprint of plain_template().
std::string template_print(Json pod_template);
/// Returns a fingerprint of released_template().
std::string template_content(Json pod_template);

}  // namespace runbook::kubectl
