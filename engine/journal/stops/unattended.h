#pragma once
// Steps whose options (on_unknown, idempotent) say that an interrupted call needs no operator.

#include <string_view>

#include "engine/journal/records/kinds.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns whether that is recorded for the step. Only sessions with --cancel-on-failure record it.
inline bool is_unattended_step(const RunState& state, std::string_view step) {
  return records::kUnattended.find(state, step).value_or(false);
}

}  // namespace runbook
