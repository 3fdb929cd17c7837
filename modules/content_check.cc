#include "modules/content_check.h"

#include <fmt/core.h>

#include "engine/step/replay/rules/deployment_log.h"

namespace runbook::tool {

ContentCheck::ContentCheck(Call& call, const std::string& id) {
  const DeploymentLog* log = call.deployments();
  is_active_ = log != nullptr && !log->revisions(id).is_null();
  if (is_active_) {
    expected_ = log->expected_content(id);
  }
}

void ContentCheck::require(const std::string& live, Code code, const std::string& name,
                           const std::string& history_command) {
  if (expected_.empty()) {
    expected_ = live;
  }
  if (is_active_ && live != expected_) {
    refuse(code,
           fmt::format("{} no longer has the content that this run has deployed: someone has {} it",
                       name, live.empty() ? "removed" : "rolled back or replaced"),
           fmt::format("find out why before you resume the run: {}", history_command));
  }
}

}  // namespace runbook::tool
