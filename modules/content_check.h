#pragma once
// The rule for waits that helm, kubectl and nomad share: only the run's own content counts.

#include <set>
#include <string>
#include <utility>

#include "engine/base/error.h"
#include "engine/module/module.h"

namespace runbook::tool {

/// Notices that someone else replaces a deployment while a call waits for it, or promotes it.
class ContentCheck {
 public:
  /// Expects the content that the run has left in the deployment with this ID. After a command, it
  /// expects the first content that it sees, unless the run has replaced that. It accepts any
  /// content if the run has not changed the object.
  ContentCheck(Call& call, const std::string& id);
  explicit ContentCheck(std::string content) : expected_(std::move(content)) {}

  /// Throws Error(code) if the `live` content is not the expected one. `name` is as in
  /// RollbackSubject.
  void require(const std::string& live, Code code, const std::string& name,
               const std::string& history_command);

 private:
  std::string expected_;
  std::set<std::string> replaced_;  ///< by the run's change
  bool is_active_ = true;
};

}  // namespace runbook::tool
