#include "engine/advice/effect_order.h"

#include <algorithm>
#include <functional>

#include "engine/base/path.h"
#include "engine/journal/side_effects.h"

namespace runbook {
namespace {

/// Returns the last event at which the side effect may have begun.
Sequence end_of_effect(const RunState& state, const SideEffect& effect) {
  if (effect.call != nullptr) {
    return effect.call->begun;
  }
  if (effect.record->finished > effect.record->started) {
    return effect.record->finished;
  }
  return effect.is_earlier() ? effect.record->started : state.last;  // it was killed
}

}  // namespace

EffectOrder::EffectOrder(const RunState& state) : state_(state) {
  std::vector<Branch> effects;
  for (const SideEffect& effect : remaining_effects(state)) {
    effects.push_back({effect.step->path, effect.step, end_of_effect(state, effect)});
  }
  for (const StepState& step : state.steps) {
    if (step.kind == Kind::manual && step.state == State::waiting && !is_ending(step.path)) {
      effects.push_back({step.path, &step, state.last});
    }
  }
  std::ranges::stable_sort(effects, std::greater(), &Branch::end);
  for (Branch effect : effects) {
    acting_.insert(effect.step);
    for (; !effect.path.empty(); effect.path = parent_path(effect.path)) {
      std::vector<Branch>& latest = latest_[parent_path(effect.path)];
      if (latest.empty() || (latest.size() == 1 && latest.front().path != effect.path)) {
        latest.push_back(effect);
      }
    }
  }
}

const StepState* EffectOrder::later_effect(const StepState& step) const {
  const StepState* later = latest_below(step.path, {}, step.started);
  for (std::string_view path = step.path; later == nullptr && !path.empty();
       path = parent_path(path)) {
    const StepState* outer = state_.find_step(path);
    if (outer != &step && acting_.contains(outer)) {
      return outer;
    }
    if (outer == nullptr || outer->kind != Kind::item) {
      later = latest_below(parent_path(path), path, step.started);
    }
  }
  return later;
}

const StepState* EffectOrder::latest_below(std::string_view parent, std::string_view except,
                                           Sequence since) const {
  if (const auto found = latest_.find(parent); found != latest_.end()) {
    for (const Branch& branch : found->second) {
      if (branch.path != except && branch.end > since) {
        return branch.step;
      }
    }
  }
  return nullptr;
}

}  // namespace runbook
