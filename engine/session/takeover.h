#pragma once
// Continues a run of a shared store whose last session was on another machine.

#include <string>
#include <vector>

#include "engine/io/task.h"
#include "engine/session/engine_parts.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Brings the run's local directory up to date, and returns warnings. Does nothing for a local
/// store. Throws Error(state_key_missing), and Error(files_differ) if a directory was too large to
/// travel. REQUIRES: the run's lock.
std::vector<std::string> fetch_run_directory(Store& store, const RunOptions& options,
                                             const std::string& run);

/// Waits until the reapers of sessions that lost their lease must have ended all commands, and
/// sets Session::lost_sessions. REQUIRES: Reaper::wait_for_dead_session() has returned.
Task<void> wait_for_lost_sessions(EngineParts& parts, const RunOptions& options);

}  // namespace runbook
