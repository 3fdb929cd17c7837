#pragma once
// What a resumed session looks at outside before it acts, or before it calls a run done.

#include <optional>
#include <string>

#include "engine/resume/checked_run.h"

namespace runbook {

/// Returns the recipe's newest successful run that is short enough to be read for its step names.
std::optional<RunRow> last_successful_run(Store& store, const std::string& recipe);

/// Finds the run's services again, compares its targets, and tells the observer what is kept. For a
/// cancel and an undo it only compares the targets. Called once, before the first request that is
/// not a replay. Throws SessionStop if a person has to decide, and Error if a target cannot be read
/// or a service not be started. Where an ending goes on, a target need not answer.
Task<void> look_before_acting(CheckedRun& run, RunReporter& reporter);

/// Finds the run's services again and compares its targets, if it has targets, no `finally` has
/// begun, and the session has only replayed it. Called when the recipe has ended. Throws
/// SessionStop if one of them is gone, or is another.
Task<void> look_before_done(CheckedRun& run);

/// If the recipe has failed while the session has only replayed it, records the corrections of
/// finished work, so that the report offers their plan. If the plan repeats steps and needs no
/// answer, it throws SessionStop instead, because an old result may have caused the failure.
Task<void> find_corrections_after_failure(CheckedRun& run, const RunReport& report);

/// Names the kept results that contain a secret parameter whose value has changed.
void warn_of_rotated_parameters(const CheckedRun& run);

}  // namespace runbook
