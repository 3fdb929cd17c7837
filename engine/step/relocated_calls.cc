#include "engine/step/relocated_calls.h"

#include <algorithm>
#include <vector>

#include "engine/step/calls.h"
#include "engine/step/fingerprint.h"
#include "engine/step/scope.h"

namespace runbook {

const std::string& RelocatedCalls::present_fingerprint(const RunLocations& locations,
                                                       const CallState& call) {
  std::string& print = present_[call.begun];
  if (print.empty()) {
    print = fingerprint(locations.present_form(call.arguments));
  }
  return print;
}

bool RelocatedCalls::is_recorded(const RunState& state, const std::string& print) {
  for (; indexed_ < state.calls.size(); ++indexed_) {
    recorded_.insert(state.calls[indexed_].fingerprint);
  }
  return recorded_.contains(print);
}

std::string RelocatedCalls::recorded_fingerprint(const RunState& state,
                                                 const RunLocations& locations,
                                                 const Attempt& attempt, const CallSpec& spec) {
  if (!locations.has_moved() || spec.effect != Effect::once) {
    return {};
  }
  const StepState* step = state.find_step(attempt.path);
  if (step == nullptr) {
    return {};
  }
  // The journal has only the hash of an identity, so that must be computed for each location.
  const bool has_identity = !spec.identity.is_null();
  std::vector<std::string> prints{spec.fingerprint()};
  for (const Json& form : locations.earlier_forms(has_identity ? spec.identity : spec.arguments)) {
    prints.push_back(fingerprint(form));
  }
  const std::string present =
      has_identity ? std::string() : fingerprint(locations.present_form(spec.arguments));
  const CallState* reached = nullptr;
  for (const CallState* call : state.calls_of(*step)) {
    const bool is_equal = call->primitive == spec.primitive &&
                          (std::ranges::find(prints, call->fingerprint) != prints.end() ||
                           (!has_identity && present_fingerprint(locations, *call) == present));
    if (!is_equal) {
      continue;
    }
    if (call->end != CallState::End::failed && !attempt.claimed.contains(call->begun)) {
      return call->fingerprint;
    }
    reached = call;
  }
  if (reached != nullptr) {
    return reached->fingerprint;
  }
  // An edit may have moved the call here from another step.
  const auto known = std::ranges::find_if(
      prints, [&](const std::string& print) { return is_recorded(state, print); });
  return known == prints.end() ? std::string() : *known;
}

}  // namespace runbook
