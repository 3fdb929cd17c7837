#include "engine/journal/tolerated_items.h"

namespace runbook {

bool is_tolerated(const RunState& state, const StepState& step) {
  if (step.state != State::failed) {
    return false;
  }
  const auto found = state.values.find(value_key(step.path, kTolerated, ""));
  return found != state.values.end() && found->second == step.attempts;
}

std::vector<const StepState*> tolerated_items(const RunState& state) {
  std::vector<const StepState*> items;
  for (const StepState& step : state.steps) {
    if (is_tolerated(state, step)) {
      items.push_back(&step);
    }
  }
  return items;
}

}  // namespace runbook
