#pragma once
// Keeps the result fields `changed`, `removed` and `outcome` of a repeated call as they were.
//
// The fact that a call changes something is recorded in the journal, with the commit that precedes
// the call anyway. So a step with a single change needs no trace.

#include <string>

#include "engine/step/replay/attempt_replay.h"

namespace runbook {

/// Returns the key of the call's record, and counts the call.
std::string next_change_key(AttemptReplay& replay, MadeCall& call);
/// Records that the call changes something, unless it only reverts the step's later work.
void record_change(AttemptReplay& replay, const std::string& key,
                   const replay::EarlierCall* earlier);
/// Corrects the field in the result of an idempotent call, and returns whether it did. If using the
/// field is a conflict, sets Attempt::watched_field. `key` may be empty, and `earlier` null.
bool restore_changed_field(AttemptReplay& replay, MadeCall& call, std::string key,
                           const replay::EarlierCall* earlier, Json& result);
/// Does the same for kubectl's `outcome`, in a result that is an object or a list of objects.
bool restore_outcomes(AttemptReplay& replay, MadeCall& call, const replay::EarlierCall* earlier,
                      Json& result);

}  // namespace runbook
