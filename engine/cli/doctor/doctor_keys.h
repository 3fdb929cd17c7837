#pragma once
// The team keys of a shared store: those of this machine, and those that the project's data needs.

#include <vector>

#include "engine/cli/doctor/doctor.h"
#include "engine/store/shared_store.h"

namespace runbook {

/// Throws Error(state_key_missing) if the project rejects the keys of RUNBOOK_STATE_KEY.
Finding key_finding(const SharedStoreSettings& settings);

/// Names the runs and schedules that need an older key, or one that this machine lacks. Does
/// nothing for a local store.
void look_at_key_needs(const Context& context, const Project& project,
                       std::vector<Finding>& findings);

}  // namespace runbook
