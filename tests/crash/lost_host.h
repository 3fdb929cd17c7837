#pragma once
// What happens to a checkout of a shared store whose machine never comes back.

#include <filesystem>

#include "engine/base/clock.h"
#include "engine/journal/run_observer.h"

namespace runbook {

/// Makes every held lease look like that of another host, long expired. Its owner can neither
/// upload anything more nor release it, so the next owner finds a lost session.
void lose_lease_holders();

/// Returns whether the session has stopped to ask for --host-gone.
bool asks_whether_host_is_gone(const RunReport& report);

/// Stops the services that a checkout's runs have started, and removes the checkout if it exists.
void discard_checkout(const std::filesystem::path& root, Clock& clock);

}  // namespace runbook
