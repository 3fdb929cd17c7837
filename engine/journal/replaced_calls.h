#pragma once
// Payments that a later call of their step or a new run replaces, although they may have been
// mined.

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// An open payment of another run, which --fresh has assigned to this one.
struct ReplacedCall {
  std::string run;
  Sequence call = 0;
  std::string text{};  ///< open_call_text(); not recorded
};

/// Returns the event that records the call. Its row in the store names the new run too, but only
/// until its own run is resumed or cancelled.
event::ValueRecorded replaced_call_event(const ReplacedCall& replaced);
/// Returns whether the run has recorded such an event.
bool has_replaced(const RunState& state, const ReplacedCall& replaced);

/// Returns whether a later call of any step has adopted the transaction. REQUIRES: is_payment().
bool is_adopted(const RunState& state, const CallState& payment);

/// Returns whether a later call of the payment's step has adopted its transaction, has used its
/// nonce, or has found that nothing needs to be sent. Any step may have adopted a discarded one.
/// REQUIRES: is_payment().
bool is_taken_over(const RunState& state, const CallState& payment);

/// Returns whether the call is an open payment that is not taken over. No mark, skip or rewind of
/// its step keeps it from being mined.
bool is_open_payment(const RunState& state, const CallState& call);

/// Returns the step's payments that were discarded while open, or ended as not done, and that are
/// not taken over. Up to version 0.6.0, a payment could end as not done before its nonce was used.
std::vector<const CallState*> replaced_payments(const RunState& state, const StepState& step);

/// Returns whether this session's --new declares that the step's changed calls replace nothing.
bool is_new_call(const RunState& state, std::string_view path);

}  // namespace runbook
