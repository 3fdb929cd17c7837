#pragma once
// Finds the side effects that have followed a step, which a repetition of that step would see.

#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// A snapshot of remaining_effects() and the open manual steps. `state` must outlive it.
class EffectOrder {
 public:
  explicit EffectOrder(const RunState& state);

  /// Returns another step that may have had a side effect since this one started; null if there is
  /// none. The steps inside and around it count, but not the other items of its loops.
  const StepState* later_effect(const StepState& step) const;

 private:
  /// The latest side effect in or below `path`.
  struct Branch {
    std::string_view path;
    const StepState* step = nullptr;
    Sequence end = 0;
  };

  const StepState* latest_below(std::string_view parent, std::string_view except,
                                Sequence since) const;

  const RunState& state_;
  std::set<const StepState*> acting_;
  /// By path: the two children with the latest side effects, so that one can be left out.
  std::map<std::string_view, std::vector<Branch>> latest_;
};

}  // namespace runbook
