#pragma once
// At the end of a session, deletes the copies and secrets that the run no longer needs, and records
// the notes of engine/journal/records/closing_notes.h.

#include <string>
#include <vector>

#include "engine/session/engine_parts.h"

namespace runbook {

/// `restored` are the files that the session has restored. A failure is only a warning.
Task<void> close_run_files(EngineParts& parts, const RunOptions& options, RunPhase phase,
                           const std::vector<std::string>& restored);

}  // namespace runbook
