#pragma once
// Keeps the result fields `changed`, `removed` and `outcome` of a repeated call as they were.
//
// The fact that a call changes something is recorded in the journal, with the commit that precedes
// the call anyway. So a step with a single change needs no trace.

#include <functional>
#include <string>
#include <string_view>

#include "engine/step/calls.h"
#include "engine/step/replay/attempt_replay.h"

namespace runbook {

/// Returns whether a boolean result field of this name tells whether the call changed something.
/// A function that is not built in may use `stopped` or `deleted` for a state.
bool is_change_field(std::string_view name, bool is_native);

/// Tracks whether one idempotent call changes something. If the call cannot predict that and is
/// interrupted, the evidence is lost, so its repetition counts as a change.
///
/// `earlier` is null if the trace does not have the call.
class ChangedField {
 public:
  /// `replay` and `call` must outlive this.
  ChangedField(AttemptReplay& replay, MadeCall& call, const CallSpec& spec);

  /// Call it before the side effect. Does nothing the second time.
  void begin(const replay::EarlierCall* earlier);
  /// Records a change that the body of a function in Lua has announced.
  void note_certain_change(const replay::EarlierCall* earlier);
  /// Corrects the field, and returns whether it did. If using the field is a conflict, sets
  /// Attempt::watched_field.
  bool finish(const replay::EarlierCall* earlier, Json& result);
  /// `has_acted`: a side effect of the call has succeeded, so the failure counts as an
  /// interruption.
  void fail(const Error& error, bool has_acted);

 private:
  void record_unreported(bool value);
  bool restore(const replay::EarlierCall* earlier, Json& result);

  AttemptReplay& replay_;
  MadeCall& call_;
  std::function<bool()> will_change_;
  std::string key_;             ///< of its kChanged record, once the call is counted
  std::string unreported_key_;  ///< empty unless only the result tells
  bool is_native_ = false;
  bool was_interrupted_ = false;
  bool has_begun_ = false;
};

}  // namespace runbook
