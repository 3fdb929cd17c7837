#pragma once
// The options of a run's latest session that suggested commands must repeat.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Completes the commands in `text` that execute the run: with --until if the session stopped
/// before it reached that step, and with --mocks if the run is mocked.
std::string with_kept_options(const RunState& state, const std::string& run,
                              const std::string& text);

}  // namespace runbook
