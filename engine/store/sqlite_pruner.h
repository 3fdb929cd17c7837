#pragma once
// The Pruner of state.db.

#include <filesystem>
#include <memory>

#include "engine/store/pruner.h"

namespace runbook {

/// Opens a connection of its own. Throws Error(store_unreadable).
std::unique_ptr<LocalPruner> open_sqlite_pruner(const std::filesystem::path& folder);

/// Returns whether the store keeps the --once-for value of a pruned run. Only reads.
bool has_pruned_once_for(const std::filesystem::path& folder);

}  // namespace runbook
