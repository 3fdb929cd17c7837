#pragma once
// How a session treats the open calls of a step that an operator has skipped or marked.

#include <string>

#include "engine/step/effect.h"
#include "engine/step/session.h"

namespace runbook {

/// Returns whether the open call has no resource, and a step above its own is skipped or marked.
bool is_below_decision(const RunState& state, const CallState& call);

/// Records the end of each such call. Until the run succeeds they stay open, so that they are still
/// examined if the decision is withdrawn.
void close_calls_below_decisions(Session& session);

/// Records a finding if the outcome of an open payment contradicts the skip or mark of its step.
void record_if_against_decision(Session& session, const CallState& call, bool was_mined);
/// Records the finding that a payment which is marked as done was not made, for this reason.
void record_unpaid_mark(Session& session, const CallState& call, const std::string& reason);
/// Does that if the probe's outcome reports it.
void record_if_unpaid(Session& session, const CallState& call, const Outcome& outcome);
/// Accepts the findings of the steps that --reuse names, and uses up those flags.
void accept_payment_findings(Session& session);
/// Throws SessionStop if a finding has not been accepted, unless the run is being ended.
void check_payment_findings(const Session& session);

}  // namespace runbook
