#pragma once
// Finds the process that executes a run, or that may continue to execute it. In a shared store an
// expired lease does not prove that its owner is dead: the owner can renew it after an outage.

#include <optional>
#include <string>
#include <string_view>

#include "engine/base/error.h"
#include "engine/store/lost_session.h"
#include "engine/store/store.h"

namespace runbook {

struct RunOwner {
  Driver driver{};
  std::optional<LostSession> silent{};  ///< its lease has expired, but its deadline has not passed
};

/// At most one member of the result is set.
RunOwner find_run_owner(Store& store, const std::string& run);

/// Returns Error(run_locked) with the time to wait. `activity` completes "run ID was": "executing".
Error silent_owner_error(const std::string& run, const LostSession& owner,
                         std::string_view activity);

}  // namespace runbook
