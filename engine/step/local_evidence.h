#pragma once
// A probe that relies on local evidence cannot see what a call did in another working directory.

#include <string>
#include <string_view>

#include "engine/journal/run_state.h"
#include "engine/step/effect.h"

namespace runbook {

/// Returns "cannot tell", naming the other working directory, if the outcome is unproven: "not
/// done", from local evidence, for a call that began elsewhere. Otherwise returns the outcome.
/// An outcome that specifies no evidence counts as local.
Outcome unless_unproven(const RunState& state, const CallState& call, Outcome outcome);

/// Returns the first open call of the step for which the outcome of the step's probe is unproven;
/// null if there is none.
const CallState* first_unproven(const RunState& state, std::string_view step,
                                const Outcome& outcome);

/// Returns the notice for a call that first_unproven() has found.
std::string ignored_probe_text(const RunState& state, const CallState& call);

}  // namespace runbook
