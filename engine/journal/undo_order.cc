#include "engine/journal/undo_order.h"

#include <fmt/core.h>

#include <algorithm>
#include <limits>
#include <set>

#include "engine/base/path.h"
#include "engine/journal/history.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

bool has_skipped_itself(const StepState& record) {
  return record.state == State::skipped && !has_operator_decision(record);
}

/// For OldRunRules::undoes_latest_only: only the present state of a step counts.
void add_present_target(std::vector<UndoTarget>& targets, const RunState& state,
                        const StepState& step) {
  const bool is_ok = step.state == State::ok;
  if (is_ok || (step.state != State::pending && step.state != State::skipped)) {
    targets.push_back({&step, is_ok ? &step : nullptr, undo_path(state, step.path), !is_ok});
  }
}

/// An execution that repeats an earlier result has created nothing new, so the two are undone once,
/// in the place of the first. A later result never changes the path of an earlier one, and a mark
/// without a result adds none.
void add_target_of_each_result(std::vector<UndoTarget>& targets, const RunState& state,
                               const StepState& step) {
  const std::vector<const StepState*> records = executions_of(state, step);
  const std::string path = undo_path(state, step.path);
  const bool may_be_reverted = step.state != State::ok && !has_skipped_itself(step);
  std::set<std::string_view> results;
  for (const StepState* record : records) {
    const bool is_bare_mark = record->marked && record->value.text() == "null" && !results.empty();
    if (record->state == State::ok && !is_bare_mark &&
        results.insert(record->value.text()).second) {
      targets.push_back(
          {&step, record,
           results.size() == 1 ? path : fmt::format("{} (result {})", path, results.size()),
           may_be_reverted});
    }
  }
  const auto may_have_acted = [](const StepState* record) { return !has_skipped_itself(*record); };
  if (results.empty() && std::ranges::any_of(records, may_have_acted)) {
    targets.push_back({&step, nullptr, path, true});
  }
}

}  // namespace

std::vector<UndoTarget> undo_targets(const RunState& state) {
  const auto add =
      state.old_rules.undoes_latest_only ? add_present_target : add_target_of_each_result;
  std::vector<UndoTarget> targets;
  for (const StepState& step : state.steps) {
    if (step.has_undo && !step.is_moved && !is_ending(step.path)) {
      add(targets, state, step);
    }
  }
  // Steps without a recorded end come first. As always, a parent precedes its nested steps.
  std::ranges::stable_sort(targets, std::ranges::greater(), [](const UndoTarget& target) {
    const Sequence end = (target.record != nullptr ? target.record : target.step)->finished;
    return end == 0 ? std::numeric_limits<Sequence>::max() : end;
  });
  return targets;
}

bool is_undone(const RunState& state, const UndoTarget& target) {
  const StepState* undo = state.find_step(target.path);
  return undo != nullptr && has_result(undo->state);
}

std::vector<UndoTarget> pending_undos(const RunState& state, bool include_failed) {
  include_failed = include_failed || undo_includes_failed(state);
  std::vector<UndoTarget> targets = undo_targets(state);
  std::erase_if(targets, [&](const UndoTarget& target) {
    return (target.needs_include_failed && !include_failed) || is_undone(state, target);
  });
  return targets;
}

std::vector<const StepState*> steps_to_undo(const RunState& state, bool include_failed) {
  std::vector<const StepState*> steps;
  std::unordered_set<const StepState*> listed;
  for (const UndoTarget& target : pending_undos(state, include_failed)) {
    if (listed.insert(target.step).second) {
      steps.push_back(target.step);
    }
  }
  return steps;
}

bool undo_includes_failed(const RunState& state) {
  return records::kUndoIncludesFailed.find(state).value_or(false) && undo_has_begun(state);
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
  if (state.is_reopened_by_undo || state.session.options.contains("undo")) {
    return true;
  }
  return std::ranges::any_of(state.steps, [](const StepState& step) {
    return step.kind == Kind::undo && step.state != State::pending;
  });
}

bool is_being_undone(const RunState& state) {
  return undo_has_begun(state) && !state.cancel;
}

}  // namespace runbook
