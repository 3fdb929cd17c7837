// The members of LiveCall that implement PaymentHistory.

#include <algorithm>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/given_up.h"
#include "engine/journal/replaced_calls.h"
#include "engine/journal/signed_nonce.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/recorded_intents.h"
#include "engine/step/unwind.h"

namespace runbook::lua {
namespace {

Json newest_intent(const Session& session, const CallState& call) {
  return readable_intents(session.vault, std::vector<Json>(1, call.intents.back())).back();
}

/// Returns whether the payment is discarded, and nothing but `step` is known to replace it.
bool is_orphaned(const Session& session, const CallState& payment, const StepState& step) {
  const RunState& state = session.state();
  if (!payment.forgotten || is_ending(payment.step) ||
      state.find_step(payment.step)->state != runbook::State::pending ||
      decided_ancestor(state, payment.step) != nullptr) {
    return false;
  }
  for (std::string_view path = payment.step; !is_under(step.path, path); path = parent_path(path)) {
    const StepState* holder = state.find_step(path);
    if (holder != nullptr && !has_result(holder->state) &&
        session.view.has_requested(state, path)) {
      return false;
    }
  }
  return is_open_payment(state, payment);
}

/// Returns whether the operator has asked the step for a payment besides this one, by repeating
/// the step's finished payment or by declaring the step new.
bool pays_in_addition(const Session& session, const StepState& step, const CallState& payment) {
  const RunState& state = session.state();
  const bool is_new = step.is_new || session.settings.accept_new;
  return is_named(state.said_new, step.path) ||
         (is_new && was_edited_between(state, payment.begun, step.started)) ||
         std::ranges::any_of(step.calls, [&](std::uint32_t index) {
           const CallState& call = state.calls[index];
           return call.forgotten && call.end == CallState::End::ok &&
                  call.fingerprint == payment.fingerprint;
         });
}

}  // namespace

std::string LiveCall::step_path() const {
  RB_CHECK(scope_ != nullptr);
  return scope_->attempt->path;
}

std::vector<AbandonedPayment> LiveCall::abandoned_payments() const {
  const RunState& state = session_.state();
  const StepState& step = *state.find_step(step_path());
  std::vector<AbandonedPayment> payments;
  for (const CallState* call : replaced_payments(state, step)) {
    payments.push_back({.call = call->begun,
                        .intent = newest_intent(session_, *call),
                        .has_ended = call->end != CallState::End::open});
    for (const std::uint32_t index : step.calls) {
      const CallState& other = state.calls[index];
      if (other.forgotten && other.forgotten_at == call->forgotten_at &&
          other.end == CallState::End::ok && is_payment(other)) {
        payments.back().repeated.push_back(newest_intent(session_, other));
      }
    }
  }
  return payments;
}

std::vector<AbandonedPayment> LiveCall::orphaned_payments() const {
  const RunState& state = session_.state();
  const StepState& step = *state.find_step(step_path());
  std::vector<AbandonedPayment> payments;
  if (is_ending(step.path)) {
    return payments;
  }
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    if (is_orphaned(session_, call, step) && !pays_in_addition(session_, step, call)) {
      payments.push_back({.call = call.begun, .intent = newest_intent(session_, call)});
    }
  }
  return payments;
}

std::vector<Json> LiveCall::finished_calls(const std::string& primitive) const {
  const RunState& state = session_.state();
  std::vector<Json> intents;
  for (const CallState* call : state.calls_of(*state.find_step(step_path()))) {
    if (call->end == CallState::End::ok && call->primitive == primitive && !call->intents.empty()) {
      intents.push_back(newest_intent(session_, *call));
    }
  }
  return intents;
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
