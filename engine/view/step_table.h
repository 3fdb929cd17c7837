#pragma once
// The steps of a run, as `runbook status` lists them.

#include <string>
#include <string_view>

#include "engine/journal/run_state.h"
#include "engine/view/run_page.h"

namespace runbook {

/// Returns a line for each step; the finished items of a large loop are one line. A step omits the
/// message of its error if `stated`, the text above the lines, has it.
std::string step_table(const RunState& state, const RunFacts& facts, std::string_view stated = {});

}  // namespace runbook
