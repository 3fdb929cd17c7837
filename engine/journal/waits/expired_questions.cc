#include "engine/journal/waits/expired_questions.h"

#include <algorithm>

#include "engine/journal/records/record.h"

namespace runbook {
namespace {

constexpr records::ScopedRecord<std::uint32_t> kExpiredAttempt{"changed", "expired"};

bool is_question_pending(const RunState& state, const std::string& path, const Question& question) {
  const StepState* step = state.find_step(path);
  return !question.answer && step != nullptr && step->state != State::failed &&
         !has_result(step->state);
}

}  // namespace

std::vector<std::string> expired_questions(const RunState& state, Timestamp now) {
  std::vector<std::string> steps;
  for (const auto& [path, question] : state.questions) {
    if (is_question_pending(state, path, question) && !question.is_open(now)) {
      steps.push_back(path);
    }
  }
  return steps;
}

Event expiry_event(const RunState& state, const std::string& step) {
  const std::uint32_t attempt = state.find_step(step)->attempts;
  return {.step = step, .attempt = attempt, .payload = kExpiredAttempt.event(attempt)};
}

bool is_expiry_recorded(const RunState& state, std::string_view step, std::uint32_t attempt) {
  return kExpiredAttempt.find(state, step) == attempt - 1;
}

bool is_wait_over(const RunState& state, Timestamp now) {
  return state.phase == RunPhase::waiting && !state.session_open &&
         std::ranges::none_of(state.questions, [&](const auto& entry) {
           return is_question_pending(state, entry.first, entry.second) &&
                  entry.second.is_open(now);
         });
}

}  // namespace runbook
