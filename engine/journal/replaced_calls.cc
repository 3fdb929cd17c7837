#include "engine/journal/replaced_calls.h"

#include <algorithm>
#include <string>

#include "engine/base/error.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/signed_nonce.h"

namespace runbook {
namespace {

std::string record_key(const ReplacedCall& replaced) {
  return "replaced " + replaced.run + " " + std::to_string(replaced.call);
}

bool is_not_done(const CallState& call) {
  return call.end == CallState::End::failed &&
         string_field(call.error, "code") == code_text(Code::outcome_unknown);
}

bool takes_over(const CallState& later, const CallState& payment) {
  const bool has_succeeded = later.end == CallState::End::ok;
  if (!is_payment(later)) {
    return has_succeeded && later.primitive == payment.primitive &&
           later.fingerprint == payment.fingerprint;
  }
  const Json& old = payment.intents.back();
  const Json& intent = later.intents.back();
  const bool is_unfinished = later.end == CallState::End::open || is_not_done(later);
  return later.resource == payment.resource && intent.at("nonce") == old.at("nonce") &&
         (has_succeeded || (is_unfinished && includes_transactions(intent, old)));
}

bool has_adopted(const CallState& later, const CallState& payment) {
  return later.resource == payment.resource && is_payment(later) &&
         string_field(later.intents.back(), "own") == string_field(payment.intents.back(), "own") &&
         takes_over(later, payment) &&
         includes_transactions(later.intents.back(), payment.intents.back());
}

}  // namespace

event::ValueRecorded replaced_call_event(const ReplacedCall& replaced) {
  return records::kRunMemory.event(true, record_key(replaced));
}

bool has_replaced(const RunState& state, const ReplacedCall& replaced) {
  return records::kRunMemory.find(state, record_key(replaced)) != nullptr;
}

bool is_adopted(const RunState& state, const CallState& payment) {
  const auto later = std::ranges::upper_bound(state.calls, payment.begun, {}, &CallState::begun);
  return std::any_of(later, state.calls.end(),
                     [&payment](const CallState& call) { return has_adopted(call, payment); });
}

bool is_taken_over(const RunState& state, const CallState& payment) {
  if (payment.forgotten && is_adopted(state, payment)) {
    return true;
  }
  const StepState* step = state.find_step(payment.step);
  return step != nullptr && std::ranges::any_of(step->calls, [&](std::uint32_t index) {
           const CallState& call = state.calls[index];
           return call.begun > payment.begun && takes_over(call, payment);
         });
}

bool is_open_payment(const RunState& state, const CallState& call) {
  return call.end == CallState::End::open && is_payment(call) && !is_taken_over(state, call);
}

std::vector<const CallState*> replaced_payments(const RunState& state, const StepState& step) {
  std::vector<const CallState*> payments;
  for (const std::uint32_t index : step.calls) {
    const CallState& call = state.calls[index];
    const bool is_unfinished =
        call.end == CallState::End::open ? call.forgotten : is_not_done(call);
    if (is_unfinished && is_payment(call) && !is_taken_over(state, call)) {
      payments.push_back(&call);
    }
  }
  return payments;
}

bool is_new_call(const RunState& state, std::string_view path) {
  const Json& options = state.session.options;
  return options.is_object() && options.contains("new") &&
         is_named(options["new"].get<std::vector<std::string>>(), path);
}

}  // namespace runbook
