#include "engine/web/actions/schedule_cache.h"

#include <chrono>
#include <utility>

#include "engine/web/actions/command_process.h"

namespace runbook::web {

namespace {

constexpr Timestamp kScheduleRefreshMs = 10'000;

ScheduleSnapshot take_schedule_snapshot(const Site& site) {
  Invocation list;
  list.command = "schedule";
  list.is_plan = true;
  list.is_logged = false;
  list.add_argument("list");
  list.add_option("--output", "json");
  const CommandResult result = execute_command(site, User(), std::move(list));
  return {.list = Json::parse(result.output, nullptr, false),
          .errors = result.errors,
          .time = site.clock.now()};
}

}  // namespace

std::optional<ScheduleSnapshot> ScheduleCache::latest() {
  const std::lock_guard lock(mutex_);
  if (next_.valid() && next_.wait_for(std::chrono::seconds(0)) == std::future_status::ready) {
    latest_ = next_.get();
  }
  if (!next_.valid() && (!latest_ || site_.clock.now() >= latest_->time + kScheduleRefreshMs)) {
    next_ = std::async(std::launch::async, [this] { return take_schedule_snapshot(site_); });
  }
  return latest_;
}

}  // namespace runbook::web
