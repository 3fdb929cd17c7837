#pragma once
// A question that was answered while no process drove the run: its step still waits, for a resume.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns "approved by ada@host, waiting for `runbook resume`" for such a step; otherwise an empty
/// string.
inline std::string answered_text(const RunState& state, const StepState& step) {
  const auto question = state.questions.find(step.path);
  if (step.state != State::waiting || question == state.questions.end() ||
      !question->second.answer) {
    return {};
  }
  const event::AnswerRecorded& answer = *question->second.answer;
  return answer.verdict + " by " + answer.actor + ", waiting for `runbook resume`";
}

}  // namespace runbook
