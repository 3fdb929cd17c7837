#pragma once
// Once calls that an edit of the recipe has moved to another step, as splitting a failed step does.
// A call is identified by its step, so the other step would make it a second time.

#include <string_view>
#include <unordered_set>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the step's finished calls from before an edit that are not in `claimed`.
std::vector<Sequence> dropped_calls(const RunState& state, std::string_view step,
                                    const std::unordered_set<Sequence>& claimed);

/// Applies a kMovedCall event. Later equal calls of the former step move up by one occurrence.
/// Returns false if the event names no call.
bool move_call(RunState& state, StepState& to, const event::ValueRecorded& moved);

}  // namespace runbook
