#pragma once
// Everything the journal knows of a run or of a step, for people.

#include <string>

#include "engine/journal/run_state.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the page of a run. `driven`: somebody drives it now.
std::string journal_page(const RunState& state, const RunRow& row, bool driven);
/// Returns the page of one of its steps. Throws Error(journal_corrupt) if its result is not JSON.
std::string journal_page(const RunState& state, const StepState& step, bool driven);

}  // namespace runbook
