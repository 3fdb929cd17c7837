#pragma once
// Scheduled runs. The cluster keeps the time. The store keeps the recipe's files, parameters and
// flags in a schedule record: a finished run of the recipe "(schedule)", which prune never removes.

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/clock.h"
#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/cluster/cluster_context.h"
#include "engine/cluster/launcher.h"
#include "engine/session/run_options.h"

namespace runbook {

inline constexpr std::chrono::milliseconds kDefaultTickWait = std::chrono::hours(1);

struct ScheduleSettings {
  std::string cron;
  std::string time_zone = "UTC";
  std::optional<std::string> name{};
  std::chrono::milliseconds wait = kDefaultTickWait;  ///< for a conflicting run that is executing
};

/// Writes the schedule record, unless an equal one exists, and returns the launcher's description
/// of the recurring job. The cluster and the name identify that job; without a name, the cluster,
/// the recipe and the profile do. Throws the errors of draft_run() and select_files().
Json record_schedule(const ClusterContext& context, const ClusterLauncher& launcher,
                     const RunOptions& options, const ScheduleSettings& settings);

/// Calls the launcher, and throws its errors as schedule_error().
Json change_schedule(const ClusterLauncher& launcher, std::string_view function, const Json& job);
/// Adds the cluster to a launcher's error, and adapts its hint to a command that has no run.
Error schedule_error(Error error, const std::string& cluster);

bool is_schedule_name(const std::string& name);
/// Returns the name of the CronJob or periodic job of a schedule with a --schedule-name.
std::string named_schedule_job(const ClusterContext& context, const std::string& cluster,
                               const std::string& name);

bool is_schedule_record(const RunRow& row);
/// Throws Error(run_not_found) if `id` is not a schedule record.
Json read_schedule(Store& store, const std::string& id);
/// Returns the record's --schedule-name, or else the name of its job.
std::string schedule_name(const Json& schedule);
ScheduleSettings recorded_settings(const Json& schedule);

/// Computes the first scheduled time after `after`, without the cluster. Returns nullopt if there
/// is none within five years, or if stdlib/cluster/cron.lua does not know the syntax or the zone.
std::optional<Timestamp> next_tick_time(const ClusterContext& context,
                                        const ScheduleSettings& settings, Timestamp after);

}  // namespace runbook
