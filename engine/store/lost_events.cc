#include "engine/store/lost_events.h"

#include <fmt/core.h>

#include "engine/base/command_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/shared_store.h"

namespace runbook {

Error LostEvents::error() const {
  const std::string subject = fmt::format("run {} of {}{}", run, one_line(recipe),
                                          once_for.empty() ? "" : " for " + one_line(once_for));
  const std::string accept = command_text("store", {"accept-restore", run});
  const Json detail{{"run", run}};
  if (stored == 0) {
    return {Code::store_restored,
            fmt::format("the database has lost {}, which this checkout has seen. It may have been "
                        "restored from a backup",
                        subject),
            "check what that run did, because a new run would repeat it\nthen accept the loss: " +
                accept,
            detail};
  }
  return {
      Code::store_restored,
      fmt::format("the database has lost events of {}: this checkout has seen event {}, but the "
                  "database {}. It may have been restored from a backup",
                  subject, seen,
                  stored < seen ? fmt::format("ends at event {}", stored) : "has a different one"),
      fmt::format("check which steps took effect, because they would run again\n"
                  "skip each of them:    {}\n"
                  "or cancel the run:    {}\n"
                  "then accept the loss: {}",
                  command_text("skip", {run}, "STEP --reason TEXT"), command_text("cancel", {run}),
                  accept),
      detail};
}

std::optional<LostEvents> find_lost_events(Store& store, const std::string& run) {
  return store.shared() == nullptr ? std::nullopt : store.shared()->find_lost_events(run);
}

std::vector<LostEvents> list_lost_events(Store& store, const std::string& once_for) {
  return store.shared() == nullptr ? std::vector<LostEvents>()
                                   : store.shared()->list_lost_events(once_for);
}

}  // namespace runbook
