#pragma once
// The process that outlives an engine for its commands (reaper.h).

#include <string>
#include <vector>

#include "engine/io/process/lease_watch.h"

namespace runbook {

/// Runs the hidden command `runbook __reaper LOCK RUN_ID GRACE_MS`; `arguments` are these three.
/// Returns its exit code: 0, 1 if it cannot have the lock, 2 for other arguments. Its stdin is the
/// engine's socket. It writes a line to stdout: "ready" once it has the lock, else why it has not.
int reaper_main(const std::vector<std::string>& arguments, AdoptLease adopt = {});

}  // namespace runbook
