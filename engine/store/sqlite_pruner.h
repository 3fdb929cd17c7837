#pragma once
// The Pruner of state.db.

#include <filesystem>
#include <memory>

#include "engine/store/pruner.h"

namespace runbook {

/// Opens a connection of its own. Throws Error(store_unreadable).
std::unique_ptr<LocalPruner> open_sqlite_pruner(const std::filesystem::path& folder);

}  // namespace runbook
