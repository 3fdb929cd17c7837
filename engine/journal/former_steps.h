#pragma once
// Queries about the work that a run has recorded, and that an edit of the recipe may have moved.

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

class InputHistory;

/// Returns whether `said`, the steps that people named by --new or --same, has this or one above.
bool is_named(const std::vector<std::string>& said, std::string_view path);

/// Returns whether the recipe was edited between these two events.
bool was_edited_between(const RunState& state, Sequence from, Sequence to);

/// Returns whether the record is a skip or mark of a step that has never started.
bool is_advance_decision(const StepState& step);

/// Returns whether an equal call would repeat this one without, or against, an operator's request.
bool may_be_repeated(const RunState& state, const CallState& call);

/// Returns whether it would matter if the step ran again under another name: it has a once call, a
/// kept side effect, a result other than nil, or a skip or mark. An approval is not work.
bool is_recorded_work(const RunState& state, const InputHistory& history, const StepState& step);

}  // namespace runbook
