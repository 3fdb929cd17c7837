#pragma once
// Finds the recorded once call that a call of the recipe corresponds to.

#include <string>

#include "engine/step/calls.h"

namespace runbook {

class ReplayedCall;

/// Returns the journal's view of this once call, and counts it among its equals.
CallRequest next_call_request(const Scope& scope, const CallSpec& spec);
/// Returns the finished call whose result is to be returned, or null if the call is to be made.
/// Throws SessionStop if an operator must decide, and CutShort if the call was interrupted in
/// another step. `traced` is the call, or the primitive written in Lua that makes it; it may be
/// null.
const CallState* match_once_call(Session& session, Scope& scope, const CallSpec& spec,
                                 const CallRequest& request, const ReplayedCall* traced);
/// Call it before a step has a side effect or records a value. Throws SessionStop while recorded
/// work is missing. If --same gives the step a result or calls, it throws Cancelled or CutShort.
void require_accounted_work(Session& session, Scope& scope);
/// Counts a once call that the attempt does not make, because an earlier result is reused.
void skip_once_call(const RunState& state, Attempt& attempt, const std::string& primitive,
                    const std::string& fingerprint);
/// Returns whether any attempt of the step has begun an equal call. A command with `creates` also
/// counts as begun if the step's last command for that path has failed, or a rewind discarded it.
bool was_begun_before(const Session& session, Attempt& attempt, const CallSpec& spec);

}  // namespace runbook
