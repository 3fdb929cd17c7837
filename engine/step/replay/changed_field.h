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

/// Tracks a call that cannot predict whether it changes anything. If it is interrupted, the
/// evidence is lost, so its repetition counts as a change.
class UnreportedChange {
 public:
  /// Records that the call begins.
  UnreportedChange(AttemptReplay& replay, MadeCall& call);
  /// Makes the result report a change if an earlier execution was interrupted. Returns whether one
  /// was. Call it before restore_changed_field(), which records the change.
  bool apply(Json& result) const;
  /// Records that the call has ended.
  void end(AttemptReplay& replay, bool has_succeeded) const;

 private:
  std::string key_;
  bool was_interrupted_ = false;
};

/// Corrects the field in the result of an idempotent call, and returns whether it did. If using the
/// field is a conflict, sets Attempt::watched_field. `key` may be empty, and `earlier` null.
bool restore_changed_field(AttemptReplay& replay, MadeCall& call, std::string key,
                           const replay::EarlierCall* earlier, Json& result);
/// Does the same for kubectl's `outcome`, in a result that is an object or a list of objects.
bool restore_outcomes(AttemptReplay& replay, MadeCall& call, const replay::EarlierCall* earlier,
                      Json& result);

}  // namespace runbook
