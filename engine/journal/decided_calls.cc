#include "engine/journal/decided_calls.h"

#include "engine/journal/given_up.h"

namespace runbook {

const StepState* deciding_step(const RunState& state, const CallState& call) {
  const StepState* own = state.find_step(call.step);
  return own != nullptr && has_operator_decision(*own) ? own : decided_ancestor(state, call.step);
}

const StepState* decision_instead_of_result(const RunState& state, const CallState& call) {
  const StepState* decided = deciding_step(state, call);
  if (decided == nullptr || call.forgotten || call.end != CallState::End::ok) {
    return decided;
  }
  return call.said_done.has_value() && decided->state == State::ok ? decided : nullptr;
}

}  // namespace runbook
