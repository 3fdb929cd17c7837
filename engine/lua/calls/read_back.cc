// Runs Function::read_back with recorded options, outside of any step.
#include <string>
#include <utility>

#include "engine/lua/calls/effect_calls.h"
#include "engine/lua/calls/probed_options.h"
#include "engine/lua/calls/relocated_options.h"
#include "engine/lua/calls/secrets/outside.h"

namespace runbook::lua {

Task<std::string> EffectCalls::read_back(const CallState& recorded) {
  const Primitive* primitive = primitives_.find(recorded.primitive);
  if (primitive == nullptr || primitive->function->read_back == nullptr) {
    refuse(Code::option_invalid, "this version of runbook cannot check " + recorded.primitive);
  }
  const Function& function = *primitive->function;
  const CallState call = with_present_paths(session_.locations, recorded, primitives_);
  Json options = probed_options(session_.vault, function, call.arguments);
  check_call(permissions_, *primitive, options, host_.root);
  LiveCall live(session_, nullptr, host_, std::move(options), session_.root.cancel, {}, {});
  live.set_net_check(net_check(*primitive));
  Task<std::string> work = function.read_back(live);
  co_return co_await with_log(live, std::move(work));
}

}  // namespace runbook::lua
