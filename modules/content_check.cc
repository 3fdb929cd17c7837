#include "modules/content_check.h"

#include <fmt/core.h>

#include "engine/step/replay/rules/deployment_log.h"

namespace runbook::tool {

ContentCheck::ContentCheck(Call& call, const std::string& id) {
  const DeploymentLog* log = call.deployments();
  is_active_ = log != nullptr && !log->revisions(id).is_null();
  if (is_active_) {
    RecordedContent recorded = log->recorded_content(id);
    expected_ = std::move(recorded.left);
    replaced_ = std::move(recorded.replaced);
  }
}

void ContentCheck::require(const std::string& live, Code code, const std::string& name,
                           const std::string& history_command) {
  const bool is_reverted = expected_.empty() && replaced_.contains(live);
  if (expected_.empty()) {
    expected_ = live;
  }
  if (is_active_ && (is_reverted || live != expected_)) {
    refuse(code,
           fmt::format("{} no longer has the content that this run has deployed: someone has {} it",
                       name, live.empty() ? "removed" : "rolled back or replaced"),
           fmt::format("review it with: {}. To keep it: runbook cancel. To deploy again, or to "
                       "see how: runbook resume",
                       history_command));
  }
}

}  // namespace runbook::tool
