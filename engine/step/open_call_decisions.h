#pragma once
// How a session treats the open calls of a step that an operator has skipped or marked.

#include "engine/step/session.h"

namespace runbook {

/// Returns whether the open call has no resource, and a step above its own is skipped or marked.
bool is_below_decision(const RunState& state, const CallState& call);

/// Records the end of each such call. Until the run succeeds they stay open, so that they are still
/// examined if the decision is withdrawn.
void close_calls_below_decisions(Session& session);

/// Records a warning if the outcome of an open payment contradicts the skip or mark of its step.
void warn_if_against_decision(Session& session, const CallState& call, bool was_mined);

}  // namespace runbook
