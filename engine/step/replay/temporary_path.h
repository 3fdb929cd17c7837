#pragma once
// Decides whether fs.temp returns the same path in a new attempt. Work that is not repeated needs
// that path. A repeated command may reject it, as `git worktree add` does.

#include <string>

#include "engine/step/replay/attempt_replay.h"

namespace runbook {

/// Returns whether work that this attempt does not repeat may have used `directory`, which fs.temp
/// returned in an earlier attempt.
bool must_keep_temporary_path(const AttemptReplay& replay, const std::string& directory);

}  // namespace runbook
