#pragma once
// The undo functions that `runbook undo` calls, their order, and the paths of their steps.

#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// One call of a step's undo function. The run's state owns what it points to.
struct UndoTarget {
  const StepState* step;
  const StepState* record;    ///< has the result that the function receives; null for nil
  std::string path;           ///< of the step that calls the function
  bool needs_include_failed;  ///< the step has failed, or was interrupted, rewound or skipped
};

/// Returns all calls of undo functions, finished or not; the work that ended last comes first.
/// A step has one for each distinct result of its executions.
std::vector<UndoTarget> undo_targets(const RunState& state);
/// Returns whether its undo step has finished, or an operator has marked or skipped that step.
bool is_undone(const RunState& state, const UndoTarget& target);
/// Returns the calls that an undo still has to make. Those that need --include-failed are among
/// them with `include_failed`, or if undo_includes_failed().
std::vector<UndoTarget> pending_undos(const RunState& state, bool include_failed = false);
/// Returns their steps, each once.
std::vector<const StepState*> steps_to_undo(const RunState& state, bool include_failed = false);

/// Returns whether an undo has begun with --include-failed, which applies until it has finished.
bool undo_includes_failed(const RunState& state);

/// Returns the paths that a replay must enter to reach these steps.
std::unordered_set<std::string> enclosing_paths(const std::vector<const StepState*>& steps);

/// Returns the path of the step that undoes another one: "undo/deploy/token" for "deploy/token".
/// Each step above that can be undone too adds an "undo/", since the recipe names what is in
/// "undo/deploy": "undo/undo/deploy/token".
std::string undo_path(const RunState& state, std::string_view step);

/// Returns whether an undo of the run has begun. The recipe must not continue then, because its
/// recorded work may be reverted.
bool undo_has_begun(const RunState& state);

/// Returns whether `runbook undo` continues the run: an undo has begun, and no cancel has.
bool is_being_undone(const RunState& state);

}  // namespace runbook
