#pragma once
// The approvals that a resume does not reopen, and therefore compares like finished steps.

#include "engine/base/path.h"
#include "engine/journal/failures.h"
#include "engine/journal/next_session.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns whether the step is an approved gate that shows values, and is inside a finished step or
/// a group with a handled failure.
inline bool is_fixed_approval(const RunState& state, const StepState& step) {
  if (step.kind != Kind::gate || step.state != State::ok || step.marked || is_ending(step.path)) {
    return false;
  }
  const auto question = state.questions.find(step.path);
  return question != state.questions.end() &&
         (!question->second.asked.shown.empty() || !question->second.asked.text.empty()) &&
         (is_kept_on_resume(state, parent_path(step.path)) || is_closed(state, step.path));
}

}  // namespace runbook
