#pragma once
// Undoes the steps of a run, the last one first. Each undo is a step `undo/<path>`, and calls the
// function that the recorded recipe gave the step.

#include <string>
#include <vector>

#include "engine/session/engine_parts.h"

namespace runbook {

struct Undo {
  std::string step;
  RawJson result;  ///< what the function is given
  StepUndo function;
};

/// Returns all that is left to be undone but for `except`, the last one first. Throws
/// Error(undo_missing), which names the steps without a function; Error(step_not_found) if `except`
/// names a step that would not be undone, or `reruns` one that is neither an undo nor a `finally`.
/// REQUIRES: the record was replayed with collect_undos.
std::vector<Undo> plan_undo(const Session& session, const std::string& run,
                            const std::vector<std::string>& except,
                            const std::vector<std::string>& reruns);

/// Records that the steps of --except count as undone.
void record_exceptions(EngineParts& parts, const std::vector<std::string>& except,
                       const std::string& reason);

/// Undoes them. Throws the Error of the first that fails, since what comes after it may rest on it;
/// Cancelled and SessionStop as run_step() does.
Task<void> undo_steps(EngineParts& parts, std::vector<Undo> undos);

}  // namespace runbook
