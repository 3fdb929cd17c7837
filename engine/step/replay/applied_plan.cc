#include "engine/step/replay/applied_plan.h"

#include <string>

namespace runbook {

const Json* find_applied_plan(const AttemptReplay& replay, const MadeCall& call) {
  const PlanTraits& traits = call.traits->plan;
  if (traits.applied_by.empty()) {
    return nullptr;
  }
  const std::string id_field(traits.id_field);
  const Json* plan = nullptr;
  const Json* applied = nullptr;
  for (const replay::TracedCall& earlier : replay.trace.calls) {
    if (earlier.key == call.key && earlier.end.value.contains("id")) {
      plan = &earlier.end.value;
    }
    if (plan == nullptr || earlier.primitive != traits.applied_by) {
      continue;
    }
    const CallState* once = once_call_of(replay.session.state(), replay.attempt.path, earlier);
    if (once == nullptr || once->end != CallState::End::ok || once->result.empty()) {
      continue;
    }
    const Json result = once->result.parse();
    if (result.contains(id_field) && result.at(id_field) == plan->at("id")) {
      applied = plan;
    }
  }
  return applied;
}

}  // namespace runbook
