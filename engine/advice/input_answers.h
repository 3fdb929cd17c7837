#pragma once
// Finds the commands that bring finished steps up to date with their changed input files.

#include <vector>

#include "engine/advice/conflict_answers.h"

namespace runbook {

inline constexpr const char* kChangedInput = "changed_input";
inline constexpr const char* kRemovedItem = "removed_item";

/// Returns a rewind, a --rerun or both, for all changed inputs together; none if no step is
/// outdated. The first is recommended only if the records show that it repeats no finished
/// non-idempotent call, and no work that depends on the state from before the run's changes.
std::vector<ConflictAnswer> answers_for_changed_inputs(const RunState& state);

}  // namespace runbook
