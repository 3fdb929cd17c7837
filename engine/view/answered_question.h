#pragma once
// Describes who has answered a question.

#include <string>

#include "engine/journal/run_state.h"
#include "engine/journal/submission.h"

namespace runbook {

/// Returns "ada@host", or in a shared store "ada@host (role ada)".
inline std::string answerer_text(const event::AnswerRecorded& answer) {
  return answer.role.is_string() ? answer.actor + " (role " + answer.role.get<std::string>() + ")"
                                 : answer.actor;
}

/// Returns "approved by ada@host, waiting for `runbook resume`" for a step that was answered while
/// no process drove the run; otherwise an empty string.
inline std::string answered_text(const RunState& state, const StepState& step) {
  const auto question = state.questions.find(step.path);
  if (step.state != State::waiting || question == state.questions.end() ||
      !question->second.answer) {
    return {};
  }
  const event::AnswerRecorded& answer = *question->second.answer;
  return answer.verdict + " by " + answerer_text(answer) +
         (is_submitted(state) ? ", waiting for its job" : ", waiting for `runbook resume`");
}

}  // namespace runbook
