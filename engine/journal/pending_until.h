#pragma once
// The --until that a run keeps until a session has stopped for it.

#include <optional>
#include <string>
#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

/// As the value of --until, this lifts a pending one. An empty value is rejected instead, because
/// it is usually an unset shell variable.
inline constexpr std::string_view kWholeRecipe = "/";

/// Members of the detail of Error(step_not_found): the session has stopped after the place of its
/// --until, or has started nothing because the recipe no longer has that step.
inline constexpr const char* kUntilPassed = "until_passed";
inline constexpr const char* kUntilGone = "until_gone";

/// Returns the event which records that the step of this session's --until has a new path.
event::ValueRecorded renamed_until_event(const RunState& state, const std::string& path);
/// Returns that path, if the latest session has recorded one.
std::optional<std::string> renamed_until(const RunState& state);

/// Returns the step of the latest session's --until; empty if it had none.
std::string recorded_until(const RunState& state);
/// Returns the step that a resume without --until inherits; empty if there is none.
std::string pending_until(const RunState& state);

}  // namespace runbook
