#include "engine/journal/undo_order.h"

#include <algorithm>
#include <limits>

#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

/// Undone, or marked or skipped by somebody who did it by hand.
bool is_undone(const RunState& state, const StepState& step) {
  const StepState* undo = state.find_step(undo_path(state, step.path));
  return undo != nullptr && has_result(undo->state);
}

bool started_without_result(const StepState& step) {
  return step.attempts > 0 && step.state != State::pending && !has_result(step.state) &&
         !step.is_moved && !is_ending(step.path);
}

}  // namespace

std::vector<const StepState*> steps_to_undo(const RunState& state, bool include_failed) {
  include_failed = include_failed || undo_includes_failed(state);
  std::vector<const StepState*> steps;
  for (const StepState& step : state.steps) {
    const bool qualifies =
        step.state == State::ok || (include_failed && started_without_result(step));
    if (step.has_undo && qualifies && !is_ending(step.path) && !is_undone(state, step)) {
      steps.push_back(&step);
    }
  }
  // Steps without a recorded end come first. As always, a parent precedes its nested steps.
  std::ranges::stable_sort(steps, std::ranges::greater(), [](const StepState* step) {
    return step->finished == 0 ? std::numeric_limits<Sequence>::max() : step->finished;
  });
  return steps;
}

bool undo_includes_failed(const RunState& state) {
  return records::kUndoIncludesFailed.find(state).value_or(false) && undo_has_begun(state);
}

std::vector<const StepState*> partly_done_steps(const RunState& state) {
  std::vector<const StepState*> steps;
  for (const StepState& step : state.steps) {
    if (started_without_result(step)) {
      steps.push_back(&step);
    }
  }
  const std::unordered_set<std::string> parents = enclosing_paths(steps);
  std::erase_if(steps, [&](const StepState* step) {
    const bool can_act = step->kind == Kind::step || step->kind == Kind::item;
    return step->has_undo ? is_undone(state, *step) : !can_act || parents.contains(step->path);
  });
  return steps;
}

std::unordered_set<std::string> enclosing_paths(const std::vector<const StepState*>& steps) {
  std::unordered_set<std::string> paths;
  for (const StepState* step : steps) {
    for (std::string_view above = parent_path(step->path); !above.empty();
         above = parent_path(above)) {
      paths.emplace(above);
    }
  }
  return paths;
}

std::string undo_path(const RunState& state, std::string_view step) {
  std::string path = join_path("undo", step);
  const StepState* recorded = state.find_step(path);
  if (recorded != nullptr && recorded->kind == Kind::undo) {
    return path;  // also where an older version named all of them so
  }
  for (std::string_view above = parent_path(step); !above.empty(); above = parent_path(above)) {
    const StepState* around = state.find_step(above);
    if (around != nullptr && around->has_undo) {
      path = join_path("undo", path);
    }
  }
  return path;
}

bool undo_has_begun(const RunState& state) {
  return state.is_reopened_by_undo || std::ranges::any_of(state.steps, [](const StepState& step) {
           return step.kind == Kind::undo && step.state != State::pending;
         });
}

bool is_being_undone(const RunState& state) {
  return undo_has_begun(state) && !state.cancel;
}

}  // namespace runbook
