#pragma once
// What a person can type after a failure, which depends on what the recipe did about it.

#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/next_commands.h"

namespace runbook {

/// Stands where only the reader knows what to write.
inline constexpr std::string_view kReason = "--reason '...'";

/// Returns the step that the last session's error names. Else the first one that is still open and
/// failed in the last session that had a failure; null if there is none.
const StepState* failed_step(const RunState& state);

/// Returns the command that goes on with what the last session was for. `failed` may be null.
NextStep way_on(const RunState& state, const std::string& run, const StepState* failed);
/// Returns the command that cancels the run without its finally steps.
NextStep forced_end(const std::string& run);
/// Returns the commands by which a person says that a failed step was done by hand, or is to be
/// left out.
std::vector<NextStep> steps_for_failed(const StepState& step, const std::string& run);
/// Returns all that a person can type now, the best first. REQUIRES: the last session failed, and
/// nobody has cancelled the run.
std::vector<NextStep> steps_after_failure(const RunState& state, const std::string& run);

}  // namespace runbook
