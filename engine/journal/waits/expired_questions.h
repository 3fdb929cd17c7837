#pragma once
// Questions whose deadline passed while no process was waiting. A resume asks them again, unless
// the expiry is recorded first. Like a denial, that record fails the step once.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the steps that still wait for an answer, although their deadline has passed.
std::vector<std::string> expired_questions(const RunState& state, Timestamp now);

/// Returns the event that makes the step's next attempt fail. REQUIRES: expired_questions() has it.
Event expiry_event(const RunState& state, const std::string& step);

/// Returns whether such an event applies to this attempt.
bool is_expiry_recorded(const RunState& state, std::string_view step, std::uint32_t attempt);

/// Returns whether the run stopped to wait, and none of its questions can still be answered.
bool is_wait_over(const RunState& state, Timestamp now);

}  // namespace runbook
