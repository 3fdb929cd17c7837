#pragma once
// Starts the run of a schedule's tick, inside its cluster job.

#include <optional>
#include <string>

#include "engine/base/clock.h"
#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/cluster/cluster_context.h"
#include "engine/store/tick.h"

namespace runbook {

/// Returns the scheduled time in the name of a schedule's job, such as "2026-03-01T02:30:00Z". For
/// a job that was started manually, returns its name.
std::string scheduled_time(const std::string& schedule_name, const std::string& job);

/// `schedule` is the result of read_schedule(). `uid` distinguishes manual jobs of the same name,
/// and may be empty.
Tick tick_of_job(const Json& schedule, const std::string& job, const std::string& uid,
                 Timestamp now);

/// Returns the tick that is due at this time.
Tick tick_at(const Json& schedule, Timestamp time);
/// Returns "2026-03-01T02:30:00Z".
std::string tick_time_text(Timestamp time);

/// Records the tick's run, with `job` as its first submission. Returns the run's ID, also if an
/// earlier attempt of the job has recorded it; nullopt if another job has. Waits for a conflicting
/// run that is executing. Throws Error(unfinished_run | lock_held | run_locked) if a run blocks the
/// tick, and Error(state_key_missing).
std::optional<std::string> start_scheduled_run(const ClusterContext& context, const Json& schedule,
                                               const Tick& tick, const std::string& job);

/// Records that the tick was skipped or has failed.
void record_missed_tick(const ClusterContext& context, Tick tick, const Error& cause);

}  // namespace runbook
