#pragma once
// The --once-for value of a schedule's tick: "TIME SCOPE", or "manual:UID SCOPE" for a job that was
// started by hand. The scope identifies the schedule: CLUSTER, CLUSTER/PROFILE or CLUSTER:NAME.

#include <optional>
#include <string_view>

#include "engine/base/clock.h"

namespace runbook {

inline constexpr std::string_view kManualTick = "manual:";

/// Returns the time if the value's first word has the form 2026-03-01T02:30:00Z. For a manual tick,
/// returns `created`.
std::optional<Timestamp> tick_time(std::string_view once_for, Timestamp created);
/// Returns an empty string if the value is not that of a tick.
std::string_view tick_scope(std::string_view once_for);
bool are_of_different_schedules(std::string_view once_for, std::string_view other);

}  // namespace runbook
