#pragma once
// Scheduled runs. The cluster keeps the time. The store keeps the recipe's files, parameters and
// flags in a schedule record: a finished run of the recipe "(schedule)", which prune never removes.

#include <optional>
#include <string>

#include "engine/base/json.h"
#include "engine/cluster/cluster_context.h"
#include "engine/cluster/launcher.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Writes the schedule record, unless an equal one exists, and returns the launcher's description
/// of the recurring job. A recipe has one such job for each cluster and profile. Throws the errors
/// of draft_run() and select_files().
Json record_schedule(const ClusterContext& context, const ClusterLauncher& launcher,
                     const RunOptions& options, const std::string& cron,
                     const std::string& time_zone);

/// Creates or updates that job, and returns the launcher's result.
Json submit_schedule(const ClusterLauncher& launcher, const Json& job);

bool is_schedule_record(const RunRow& row);
/// Throws Error(run_not_found) if `id` is not a schedule record.
Json read_schedule(Store& store, const std::string& id);

/// Returns the scheduled time in the name of a schedule's job, such as "2026-03-01T02:30:00Z". For
/// a job that was started manually, returns its name.
std::string scheduled_time(const std::string& schedule_name, const std::string& job);

/// Records the run for the scheduled time of `job`, with `job` as its first submission. Returns the
/// run's ID, also if an earlier attempt of the job has recorded it; nullopt if another job has.
/// Throws Error(unfinished_run | lock_held) if an earlier run blocks it.
std::optional<std::string> start_scheduled_run(const ClusterContext& context, const Json& schedule,
                                               const std::string& job);

}  // namespace runbook
