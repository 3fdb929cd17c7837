#include "engine/journal/loops/dropped_items.h"

#include <set>
#include <string_view>

#include "engine/base/path.h"
#include "engine/journal/failures.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/records/input_records.h"

namespace runbook {
namespace {

/// Returns whether the code around the item has since run to its end without it.
bool was_item_left_out(const RunState& state, const SessionView& view, const StepState& item) {
  for (std::string_view path = parent_path(item.path); !path.empty(); path = parent_path(path)) {
    if (const StepState* parent = state.find_step(path)) {
      return parent->state == State::ok && !parent->marked && parent->started > item.started;
    }
  }
  return view.lists.contains(parent_path(item.path)) && !view.requested.contains(&item, item.path);
}

bool is_dropped_item(const RunState& state, const SessionView& view, const StepState& step) {
  if (step.kind != Kind::item || has_result(step.state) || step.state == State::pending) {
    return false;
  }
  const bool is_accounted_for = step.handled || step.is_moved || is_ending(step.path) ||
                                is_tolerated(state, step) || is_closed(state, step.path);
  return !is_accounted_for && was_item_left_out(state, view, step);
}

}  // namespace

std::vector<const StepState*> dropped_items(const RunState& state, const SessionView& view) {
  std::vector<const StepState*> items;
  for (const StepState& step : state.steps) {
    if (is_dropped_item(state, view, step)) {
      items.push_back(&step);
    }
  }
  if (items.empty()) {
    return items;
  }
  const InputHistory history(state);
  std::set<std::string_view> with_effect;
  for (const StepState& step : state.steps) {
    if (!step.calls.empty() || history.may_have_effect(step)) {
      for (std::string_view path = step.path; !path.empty(); path = parent_path(path)) {
        with_effect.insert(path);
      }
    }
  }
  std::erase_if(items, [&](const StepState* item) { return !with_effect.contains(item->path); });
  return items;
}

}  // namespace runbook
