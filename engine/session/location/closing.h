#pragma once
// At the end of a session, deletes the copies and secrets that the run no longer needs, and records
// the notes of engine/journal/records/closing_notes.h.

#include "engine/session/engine_parts.h"

namespace runbook {

/// A failure is only a warning.
Task<void> close_run_files(EngineParts& parts, const RunOptions& options, RunPhase phase);

}  // namespace runbook
