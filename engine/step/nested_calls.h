#pragma once
// Applies the skip or mark of a step to the interrupted commands of its nested steps. They stay
// open until the run succeeds, so that their outcome is still examined if the decision is
// withdrawn.

#include "engine/step/session.h"

namespace runbook {

/// Returns whether the open call has no resource, and a step above its own is skipped or marked.
bool is_below_decision(const RunState& state, const CallState& call);

/// Records the end of each such call.
void close_calls_below_decisions(Session& session);

}  // namespace runbook
