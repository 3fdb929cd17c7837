// The members of LiveCall that implement PaymentHistory.

#include <utility>

#include "engine/journal/replaced_calls.h"
#include "engine/journal/signed_nonce.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/recorded_intents.h"
#include "engine/step/unwind.h"

namespace runbook::lua {

std::string LiveCall::step_path() const {
  RB_CHECK(scope_ != nullptr);
  return scope_->attempt->path;
}

std::vector<AbandonedPayment> LiveCall::abandoned_payments() const {
  const RunState& state = session_.state();
  const StepState& step = *state.find_step(step_path());
  const auto newest_intent = [this](const CallState& call) {
    return readable_intents(session_.vault, std::vector<Json>(1, call.intents.back())).back();
  };
  std::vector<AbandonedPayment> payments;
  for (const CallState* call : replaced_payments(state, step)) {
    payments.push_back({.call = call->begun,
                        .intent = newest_intent(*call),
                        .has_ended = call->end != CallState::End::open});
    for (const std::uint32_t index : step.calls) {
      const CallState& other = state.calls[index];
      if (other.forgotten && other.forgotten_at == call->forgotten_at &&
          other.end == CallState::End::ok && is_payment(other)) {
        payments.back().repeated.push_back(newest_intent(other));
      }
    }
  }
  return payments;
}

bool LiveCall::has_replaced_call(const std::string& run, std::uint64_t call) const {
  return has_replaced(session_.state(), {.run = run, .call = call});
}

bool LiveCall::is_declared_new() const {
  return is_new_call(session_.state(), step_path());
}

void LiveCall::stop_session(Error error) const {
  error.path = step_path();
  throw SessionStop(RunPhase::unknown, std::move(error));
}

}  // namespace runbook::lua
