#pragma once
// Steps whose options (on_unknown, idempotent) say that an interrupted call needs no operator.

#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

/// The function of the value.recorded event that says so. Only sessions with --cancel-on-failure
/// record it.
inline constexpr std::string_view kUnattended = "unattended";

/// Returns whether that is recorded for the step.
inline bool is_unattended_step(const RunState& state, std::string_view step) {
  const auto recorded = state.values.find(value_key(step, kUnattended, ""));
  return recorded != state.values.end() && recorded->second == true;
}

}  // namespace runbook
