#include "engine/step/replay/call_counters.h"

#include <algorithm>

#include "engine/step/once_matching.h"

namespace runbook {

Json saved_counters(const Attempt& attempt, const OnceCalls& calls) {
  Json counters{{"values", Json::object()}, {"calls", Json::array()}};
  for (const auto& [name, count] : attempt.ordinals) {
    counters["values"][name.substr(attempt.path.size())] = count;
  }
  for (const auto& [primitive, print] : calls) {
    counters["calls"].push_back(Json::array({primitive, print}));
  }
  return counters;
}

void restore_counters(const RunState& state, Attempt& attempt, const Json& counters) {
  if (counters.is_null()) {
    return;
  }
  for (const auto& [name, count] : counters.at("values").items()) {
    std::uint32_t& ordinal = attempt.ordinals[attempt.path + name];
    ordinal = std::max(ordinal, count.get<std::uint32_t>());
  }
  for (const Json& once : counters.at("calls")) {
    skip_once_call(state, attempt, once.at(0).get<std::string>(), once.at(1).get<std::string>());
  }
}

}  // namespace runbook
