#pragma once
// Schedules and their ticks, for the terminal and the web UI. `schedule` and `ticks` are parts of
// the output of `runbook schedule list --output json`.

#include <string>
#include <utility>
#include <vector>

#include "engine/base/json.h"
#include "engine/store/tick.h"

namespace runbook {

Json ticks_json(const std::vector<Tick>& ticks);
/// Returns an indented line for each tick.
std::string tick_lines(const Json& ticks);

/// Returns labels and values. Every schedule has the same labels, and a value may be empty.
std::vector<std::pair<std::string, std::string>> schedule_fields(const Json& schedule);
/// Returns the recipe, profile, parameters, time and author on one line.
std::string schedule_summary(const Json& schedule);

}  // namespace runbook
