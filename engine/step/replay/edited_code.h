#pragma once
// Finds the finished steps whose function has been edited.

#include "engine/step/session.h"

namespace runbook {

/// Compares a requested step with its record, which may be null, until the session acts.
void note_step_code(Session& session, const StepState* step, const StepSpec& spec);
/// Records the edits that make steps outdated, and withdraws those that have been reverted.
void record_edited_code(Session& session);

}  // namespace runbook
