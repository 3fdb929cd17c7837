#pragma once
// The latest output of `runbook schedule list`. The command runs in the background, once for all
// users, so that a slow cluster delays no request.

#include <future>
#include <mutex>
#include <optional>
#include <string>

#include "engine/base/json.h"
#include "engine/web/model/site.h"

namespace runbook::web {

struct ScheduleSnapshot {
  Json list = Json::value_t::null;  ///< not an object if the command has printed no list
  std::string errors{};             ///< its standard error
  Timestamp time = 0;
};

class ScheduleCache {
 public:
  explicit ScheduleCache(const Site& site) : site_(site) {}

  /// Returns at once, with nullopt until the first command has ended. Starts another command if the
  /// snapshot is old. Thread-safe. Throws as execute_command() does.
  std::optional<ScheduleSnapshot> latest();

 private:
  const Site& site_;
  std::mutex mutex_;
  std::optional<ScheduleSnapshot> latest_;
  std::future<ScheduleSnapshot> next_;
};

}  // namespace runbook::web
