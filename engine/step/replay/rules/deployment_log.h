#pragma once
// How a module reports its long-running deployments, so that a resume notices a reverted one.
//
// The *content* of a deployment is a digest of its manifest, specification or pod template. It is
// empty if the deployment does not exist. Function::read_back returns the present content.

#include <set>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/io/task.h"

namespace runbook {

struct DeploymentChange {
  std::string id;                     ///< equal in all calls that change this deployment
  std::vector<std::string> owners{};  ///< the IDs whose change or removal also affects it
  std::string name;                   ///< "Helm release web in namespace shop"
  std::string system;                 ///< equal for all deployments of one cluster
  std::string primitive;              ///< its Function::read_back reads the deployment
  Json options;                       ///< of that read
  std::string before;                 ///< the content before the change
  bool is_once = true;                ///< a new attempt of the step does not repeat the call
  bool is_partial = false;            ///< it builds on the previous change, as a patch does
};

struct RecordedContent {
  std::string left{};  ///< empty if it is unknown, or a command may have replaced it since
  std::set<std::string> replaced{};
};

class DeploymentLog {
 public:
  DeploymentLog() = default;
  virtual ~DeploymentLog() = default;
  DeploymentLog(const DeploymentLog&) = delete;
  DeploymentLog& operator=(const DeploymentLog&) = delete;
  DeploymentLog(DeploymentLog&&) = delete;
  DeploymentLog& operator=(DeploymentLog&&) = delete;

  /// Durably records that the call is about to make this change. REQUIRES: not in a probe.
  virtual Task<void> begin(DeploymentChange change) = 0;
  /// Records the content that a begun change has left. Does nothing if none has begun.
  virtual void finish(const std::string& id, const std::string& content) = 0;
  /// Durably ends the checks of the deployments with these IDs or owners. Call it before removing
  /// or rolling back any of them.
  virtual Task<void> withdraw(std::vector<std::string> ids) = 0;
  /// Returns whether a resume would check any deployment.
  virtual bool has_deployments() const = 0;
  /// Describes the run's last change, unless it is unfinished or withdrawn.
  virtual RecordedContent recorded_content(const std::string& id) const = 0;

  // For modules/rollback_rule.h. A rewind discards none of this, because it reverts nothing.
  /// Returns what record_revisions() last recorded for this deployment, or null.
  virtual Json revisions(const std::string& id) const = 0;
  /// Secrets are stored by reference. Unlike Call::remember(), this also works in a probe.
  virtual void record_revisions(const std::string& id, const Json& revisions) = 0;
  /// Waits until everything that was recorded is durable.
  virtual Task<void> durable() = 0;
  /// Returns the path of the call's step. REQUIRES: not in a probe.
  virtual std::string step() const = 0;
  /// Returns the path of the step whose undo function makes the call, or an empty string. REQUIRES:
  /// not in a probe.
  virtual std::string undone_step() const = 0;
  /// Returns whether the call is part of an undo or a handler, or the recipe has continued after
  /// the failure of another step. REQUIRES: not in a probe.
  virtual bool follows_failure() const = 0;
  /// Returns whether the run may have changed deployments without reporting them.
  virtual bool has_run_commands() const = 0;
};

}  // namespace runbook
