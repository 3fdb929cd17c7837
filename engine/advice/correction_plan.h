#pragma once
// Decides, for each finished step that a correction affects, whether it runs again. The records of
// a build and of a backup are alike, so a side effect is undecided unless the recipe has on_change.

#include <vector>

#include "engine/base/decision.h"
#include "engine/journal/run_state.h"
#include "engine/journal/stops/conflict.h"

namespace runbook {

/// Returns whether a plan answers the conflict.
bool asks_about_correction(const ReplayConflict& conflict);
/// Returns whether there are conflicts, and a plan answers all of them.
bool asks_about_corrections(const std::vector<ReplayConflict>& conflicts);

/// Returns the plan for the recorded changes; it is empty if there are none. `conflicts` are those
/// of a stop, which can add unfinished steps. Without them, the plan may be about changes that
/// --may-change allows.
CorrectionPlan correction_plan(const RunState& state,
                               const std::vector<ReplayConflict>& conflicts = {});

/// Returns whether all of the run's work may run again without a question.
bool may_repeat_whole_run(const RunState& state);

}  // namespace runbook
