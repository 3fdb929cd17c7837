#pragma once
// Compares a local store with a shared one, into which a copy of the local store may have moved.

#include <string>
#include <vector>

#include "engine/store/store.h"

namespace runbook {

/// Returns the IDs of the local runs with events that the shared store lacks. Returns none if the
/// stores have no run in common. Throws the errors of both stores.
std::vector<std::string> diverged_runs(Store& local, Store& shared);

/// Returns whether the shared store has received every event of the local store.
bool is_copy_of_moved_store(Store& local, Store& shared);

}  // namespace runbook
