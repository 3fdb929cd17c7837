#pragma once
// The past ticks of schedules: their runs, and the records of ticks without a run.

#include <cstddef>
#include <vector>

#include "engine/cluster/schedule_list.h"
#include "engine/store/tick.h"

namespace runbook {

/// Returns the ticks without a run, the newest first; none for a local store.
std::vector<Tick> ticks_without_run(Store& store, const TickFilter& filter, Timestamp now);

/// Returns the schedule's runs with one of these states (empty: all), at most `limit` for each
/// path that its recipe has had.
std::vector<RunRow> schedule_runs(Store& store, const ListedSchedule& schedule,
                                  const std::vector<int>& states, std::size_t limit);

/// Returns an element of `schedules` in `runbook schedule list --output json`.
Json schedule_json(const ClusterContext& context, const ListedSchedule& schedule,
                   std::size_t tick_limit);

}  // namespace runbook
