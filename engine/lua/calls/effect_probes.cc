// The part of effect_calls.h that finds out what became of an interrupted call.
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/lua/calls/call_token.h"
#include "engine/lua/calls/effect_calls.h"
#include "engine/lua/calls/probed_options.h"
#include "engine/lua/calls/recorded_intents.h"
#include "engine/lua/calls/relocated_options.h"
#include "engine/lua/calls/secrets/outside.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/lua/calls/told_calls.h"
#include "engine/step/replay/deployments.h"

namespace runbook::lua {
namespace {

/// A real call of a Lua module always has a probe, or it would not have begun.
bool is_probed_in_lua(const std::vector<Json>& intents) {
  return intents.empty() || intents.front().value(kProbed, true);
}

}  // namespace

Task<std::optional<Outcome>> EffectCalls::probe(const CallState& recorded, CancelPtr cancel) {
  const Primitive* known = primitives_.find(recorded.primitive);
  const bool is_named = known == nullptr || known->function->in_lua;
  const CallState call = with_present_paths(session_.locations, recorded, primitives_);
  const bool is_probed =
      is_named ? is_probed_in_lua(call.intents) : known->function->probe != nullptr;
  if (CallAnswers* answers = host_.answers) {
    const ToldCall told{.name = call.primitive,
                        .step = call.step,
                        .options = call.arguments,
                        .effect = Effect::read,
                        .is_probe = true,
                        .token = token_in(call.intents),
                        .is_probed = is_probed};
    if (!told.token.empty()) {
      if (std::optional<Outcome> outcome = answers->settle(told)) {
        co_return outcome;
      }
    } else if (is_probed) {
      answers->begins(told);  // made for real: what it started takes its time
    }
  }
  if (!is_probed) {
    co_return std::nullopt;
  }
  if (auto refusal = check_maskable(session_, call, is_named ? nullptr : known->function)) {
    co_return refusal;
  }
  if (is_named) {
    const bool is_real = host_.answers != nullptr && host_.answers->makes_real(call.primitive);
    const Evidence evidence = known != nullptr ? known->function->evidence : Evidence::local;
    co_return co_await probes_.settle(call, evidence, is_real, std::move(cancel));
  }
  const Function& function = *known->function;
  CallSpec::Amend amend_call = [this, begun = call.begun, step = call.step,
                                attempt = call.attempt](Json intent) {
    return amend(begun, step, attempt, std::move(intent));
  };
  try {
    const SecretVault& vault = session_.vault;
    LiveCall live(session_, nullptr, host_, probed_options(vault, function, call.arguments),
                  std::move(cancel), readable_intents(vault, call.intents), std::move(amend_call));
    live.begin(*known, net_check(*known), leases_);
    Task<Outcome> work = function.probe(live);
    Outcome outcome = co_await with_log(live, std::move(work));
    outcome.value = function.tagged ? without_placeholders(vault, std::move(outcome.value))
                                    : stored_from_outside(vault, std::move(outcome.value));
    outcome.error = stored_from_outside(vault, std::move(outcome.error));
    if (outcome.kind == Outcome::Kind::done) {
      record_deployments(session_, call, function.replay, outcome.value);
    }
    outcome.evidence = outcome.evidence.value_or(function.evidence);
    co_return outcome;
  } catch (const Error& error) {
    if (error.code != Code::secret_missing) {
      throw;
    }
    co_return Outcome::cannot_tell(error.message);
  }
}

// Of a call of an earlier attempt, while it is examined.
Task<void> EffectCalls::amend(Sequence begun, std::string step, std::uint32_t attempt,
                              Json intent) {
  Json recorded = recordable(session_.vault, intent);
  session_.journal.append(event::CallAmended{.call = begun, .intent = std::move(recorded)}, step,
                          attempt);
  co_await session_.journal.durable();
}

}  // namespace runbook::lua
