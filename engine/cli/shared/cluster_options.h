#pragma once
// The options that choose where a session executes.

#include "engine/cli/shared/command.h"

namespace runbook {

inline constexpr CommandParameter kOnParameter{
    "--on", "CLUSTER", "execute the run as a job on this cluster of runbook.yaml"};
inline constexpr CommandParameter kDetachParameter{
    "--detach", "", "on a cluster: print the run ID and return once the job is submitted"};
inline constexpr CommandParameter kHereParameter{
    "--here", "", "execute on this machine, although the run was submitted to a cluster"};
inline constexpr CommandParameter kUpdateParameter{
    "--update", "", "on a cluster: record the local project files again, and list the changes"};
inline constexpr CommandParameter kScheduleParameter{
    "--schedule", "CRON",
    "with --on: create or update a recurring job, such as '30 2 * * *', instead of a run"};
inline constexpr CommandParameter kScheduleNameParameter{
    "--schedule-name", "NAME", "name of the schedule, so that a recipe can have several"};
inline constexpr CommandParameter kScheduleWaitParameter{
    "--schedule-wait", "DURATION",
    "how long a tick waits for a conflicting run that is executing (default: 1h)"};
inline constexpr CommandParameter kTimeZoneParameter{
    "--time-zone", "TEXT", "time zone of --schedule, such as Europe/Berlin (default: UTC)"};
inline constexpr CommandParameter kPrintParameter{
    "--print", "", "with --schedule: print the job's definition instead of creating it"};

/// Throws Error(usage) for a combination that cannot work, and Error(cluster_invalid) for --on
/// with a local store.
void check_cluster_options(const Arguments& arguments);

}  // namespace runbook
