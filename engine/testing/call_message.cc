#include "engine/testing/call_message.h"

#include "engine/base/error.h"

namespace runbook::testing {

Json call_message(std::string_view kind, const ToldCall& call) {
  return {{"kind", kind},
          {"name", call.name},
          {"step", call.step},
          {"options", call.options},
          {"effect", effect_name(call.effect)},
          {"changes", call.effect != Effect::read},
          {"is_local", call.is_local},
          {"is_probe", call.is_probe},
          {"is_probed", call.is_probed},
          {"is_body", call.is_body},
          {"is_within", call.is_within},
          {"token", call.token}};
}

Json result_in(const Json& response) {
  if (response.contains("error")) {
    throw Error::from_json(response.at("error"))
        .with_effect(response.value("unknown", false) ? EffectDone::unknown : EffectDone::none);
  }
  return response.value("result", Json());
}

std::optional<Outcome> outcome_in(const Json& response) {
  if (response.contains("done")) {
    return Outcome::done(response.at("done"));
  }
  if (response.value("not_done", false)) {
    return Outcome::not_done();
  }
  return std::nullopt;
}

}  // namespace runbook::testing
