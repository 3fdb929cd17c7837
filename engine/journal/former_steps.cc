#include "engine/journal/former_steps.h"

#include <algorithm>
#include <cstdint>

#include "engine/base/path.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/next_action.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/replaced_calls.h"

namespace runbook {

bool is_named(const std::vector<std::string>& said, std::string_view path) {
  return std::ranges::any_of(said, [&](const std::string& name) { return is_under(path, name); });
}

bool was_edited_between(const RunState& state, Sequence from, Sequence to) {
  const auto next = std::ranges::upper_bound(state.edits, from);
  return next != state.edits.end() && *next < to;
}

bool is_advance_decision(const StepState& step) {
  return step.attempts == 0 && has_operator_decision(step);
}

bool may_be_repeated(const RunState& state, const CallState& call) {
  const bool counts =
      call.forgotten ? is_open_payment(state, call) : call.end != CallState::End::failed;
  return counts || deciding_step(state, call) != nullptr;
}

bool is_recorded_work(const RunState& state, const InputHistory& history, const StepState& step) {
  if (step.is_moved || is_ending(step.path)) {
    return false;
  }
  const bool has_value = step.state == State::ok && step.kind != Kind::gate &&
                         !step.value.empty() && step.value.text() != "null";
  return has_operator_decision(step) || has_value ||
         (has_recorded_end(state, step) && history.may_have_effect(step)) ||
         std::ranges::any_of(step.calls, [&](std::uint32_t index) {
           return may_be_repeated(state, state.calls[index]);
         });
}

}  // namespace runbook
