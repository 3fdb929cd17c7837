#include "engine/journal/loops/tolerated_items.h"

#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

/// Returns whether an operator has settled a step around the item, and so the item too.
bool is_settled_around(const RunState& state, std::string_view path) {
  for (path = parent_path(path); !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && (step->marked || step->state == State::skipped)) {
      return true;
    }
  }
  return false;
}

}  // namespace

bool is_tolerated(const RunState& state, const StepState& step) {
  if (step.state != State::failed) {
    return false;
  }
  return records::kTolerated.find(state, step.path) == step.attempts;
}

std::vector<const StepState*> tolerated_items(const RunState& state) {
  std::vector<const StepState*> items;
  for (const StepState& step : state.steps) {
    if (is_tolerated(state, step) && !is_settled_around(state, step.path)) {
      items.push_back(&step);
    }
  }
  return items;
}

}  // namespace runbook
