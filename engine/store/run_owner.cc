#include "engine/store/run_owner.h"

#include <fmt/core.h>

#include <chrono>

#include "engine/base/duration.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/shared_store.h"

namespace runbook {

RunOwner find_run_owner(Store& store, const std::string& run) {
  const Driver driver = store.driver_of(run);
  if (driver.pid != 0 || store.shared() == nullptr) {
    return {.driver = driver};
  }
  for (const LostSession& lost : store.shared()->lost_sessions(run)) {
    if (lost.remaining.count() > 0 && lost.place != LostSession::Place::this_directory) {
      return {.silent = lost};
    }
  }
  return {.driver = store.driver_of(run)};  // the lease may have been renewed between the queries
}

Error silent_owner_error(const std::string& run, const LostSession& owner,
                         std::string_view activity) {
  const auto remaining = std::chrono::ceil<std::chrono::seconds>(owner.remaining);
  return {Code::run_locked,
          fmt::format("run {} was {} on {}. That process has stopped renewing its lease, but may "
                      "still continue",
                      run, activity, one_line(owner.host)),
          "repeat the command in " + format_duration(remaining), Json{{"run", run}}};
}

}  // namespace runbook
