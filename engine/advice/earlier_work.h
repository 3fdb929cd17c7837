#pragma once
// Suggestions after a failure whose fix may belong to an earlier step: one that must run again, has
// read a corrected file, or has left a file in another directory.

#include <string>

#include "engine/advice/ranked_answer.h"
#include "engine/base/error.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the innermost item that is or contains the step; null if there is none.
const StepState* item_around(const RunState& state, const StepState* step);
Error error_of_step(const StepState& step);
/// Returns whether a plain resume has not helped, or cannot help.
bool is_stuck(const RunState& state, const StepState& failed);
/// Returns rewinds to earlier steps. A preceding step may be unrelated to the failure, so its
/// rewind is printed only if the error requires one, or a partly done command has failed again.
RankedAnswers ways_back(const RunState& state, const std::string& run, const StepState& failed);

/// Returns --from for the steps before one whose command was interrupted, the nearest first.
RankedAnswers starts_before_interrupted(const RunState& state, const std::string& run,
                                        const StepState& step);

/// Returns commands that run only one earlier step again, because a rewind would also repeat the
/// work after it. Empty if the failure is of another kind, or the run has not changed directories.
RankedAnswers reruns_for_missing_file(const RunState& state, const std::string& run,
                                      const StepState& failed, const Error& error);

/// Adds the commands that run outdated steps again, if the session has continued without them.
void add_steps_for_changed_files(RankedAnswers& steps, const RunState& state,
                                 const std::string& run);

}  // namespace runbook
