#pragma once
// A probe that relies on local evidence cannot see what a call did in another working directory.
// No probe can see whether a call on a host that has fallen silent is still going to act.

#include <string>
#include <string_view>

#include "engine/journal/run_state.h"
#include "engine/step/effect.h"
#include "engine/step/session.h"

namespace runbook {

/// Returns "cannot tell", naming the other working directory, if the outcome is unproven: "not
/// done", from local evidence, for a call that began elsewhere. Otherwise returns the outcome.
/// An outcome that specifies no evidence counts as local. For a call of one of
/// Session::lost_sessions, remote evidence is unproven, too, and any "cannot tell" names the host.
Outcome unless_unproven(const Session& session, const CallState& call, Outcome outcome);

/// Returns the first open call of the step that the outcome of the step's probe cannot settle:
/// the outcome is unproven, or the call's arguments contain an old location of the project.
/// Returns null if there is none.
const CallState* first_unproven(const Session& session, std::string_view step,
                                const Outcome& outcome);

/// Returns the notice for a call that first_unproven() has found.
std::string ignored_probe_text(const Session& session, const CallState& call,
                               const Outcome& outcome);

}  // namespace runbook
