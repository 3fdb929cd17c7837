#pragma once
// Decides whether a session whose lease expired may have left a side effect under way.

#include <string>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/store/lost_session.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the steps that the session was executing, except those that were only waiting or
/// sending a payment: a payment that is sent twice has the same bytes, and happens once.
std::vector<std::string> steps_under_way(Store& store, const std::string& run,
                                         const LostSession& lost);

/// Returns whether the session was a cluster job whose deadline has passed. Unlike a laptop, a
/// cluster's node is assumed not to be suspended, so the job's commands have ended.
bool has_job_stopped(Store& store, const std::string& run, const LostSession& lost);

/// Returns whether the session began this call, and the call could still take effect a second time.
bool may_still_act(const LostSession& lost, const CallState& call);

}  // namespace runbook
