#pragma once
// Adapts the commands of engine/advice for people.

#include <string>

#include "engine/advice/suggestion.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Replaces rewinds and combinations of --rerun with --from, and adds the command that starts over.
/// With `confirms`, each command but the first has the --yes that it needs without a terminal.
Suggestions offered_steps(const RunState& state, const std::string& run, Suggestions steps,
                          bool confirms);
/// Returns those of the offered commands that a stop prints. `status` prints all.
Suggestions printed_steps(Suggestions steps);

}  // namespace runbook
