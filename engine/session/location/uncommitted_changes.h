#pragma once
// The check that another working directory has modified the same tracked files as the last session.

#include <string>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Throws Error(run_outdated) if only one of the two has modified a file or submodule. `run_files`
/// are exempt: the run itself has changed them.
void reject_uncommitted_changes(const RunState& state, const RunOptions& options,
                                const std::vector<std::string>& run_files);

}  // namespace runbook
