#include "modules/chainlink/settle.h"

#include <fmt/format.h>

namespace runbook::chainlink {

namespace {

constexpr std::chrono::milliseconds kPause{500};
/// How long a node may still work on a request that was cut off. It gives itself five seconds.
constexpr std::chrono::milliseconds kSettleTime{5'000};

/// The node has said how its own attempt ended.
bool is_over(const Error& failure) {
  return failure.code == Code::chainlink_failed || failure.code == Code::chainlink_name_taken;
}

}  // namespace

Task<Json> settle(Call& call, Error failure, OutcomeQuery look) {
  if (failure.effect != EffectDone::unknown) {
    throw failure;
  }
  Clock& clock = call.host().loop.clock();
  const auto end = clock.steady() + (is_over(failure) ? kPause * 0 : kSettleTime);
  for (;;) {
    Outcome outcome;
    try {
      outcome = co_await look();
    } catch (const Error& error) {
      failure.message +=
          fmt::format("; checking whether the request took effect also failed: {}", error.message);
      throw failure;
    }
    if (outcome.kind == Outcome::Kind::done) {
      call.log(Stream::err, failure.message + "; the request took effect anyway");
      co_return outcome.value;
    }
    if (outcome.kind == Outcome::Kind::failed) {
      throw Error::from_json(outcome.error).with_effect(EffectDone::none);
    }
    if (outcome.kind == Outcome::Kind::cannot_tell) {
      failure.message += "; " + outcome.text;
      throw failure;
    }
    if (clock.steady() >= end) {
      throw failure.with_effect(EffectDone::none);
    }
    co_await call.host().loop.sleep(kPause, call.cancel());
  }
}

Task<Outcome> settle_recorded(Call& call, Timestamp begun, OutcomeQuery look) {
  Outcome outcome = co_await look();
  const Timestamp age = call.host().loop.clock().now() - begun;
  if (outcome.kind == Outcome::Kind::not_done && age >= 0 && age < kSettleTime.count()) {
    co_return Outcome::in_progress("the node may still be processing the request");
  }
  co_return outcome;
}

}  // namespace runbook::chainlink
