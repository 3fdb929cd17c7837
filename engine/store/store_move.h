#pragma once
// Moves a local store to PostgreSQL, for `runbook store move`.
//
// The rows are staged in a hidden project and verified. Then the local store is closed, and one
// transaction publishes the staged rows. At no time can both copies be used. After an interruption,
// the same call finishes the move.

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/numbers/hash.h"
#include "engine/store/shared_store.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the hash of an event that follows the one with the hash `previous`.
using ChainFunction = Digest (*)(const Digest& previous, const StoredEvent& event);

struct MoveOutcome {
  bool was_finished = false;  ///< an earlier call had finished the move
  std::size_t runs = 0;
  std::vector<std::string> damaged_runs;  ///< copied as they are
  /// Files and directories that exceed the size limit, and exist only on this machine.
  std::vector<std::filesystem::path> left_behind;
};

/// Throws Error(store_not_movable), after which the local store can still be used;
/// Error(store_moved) if it has been moved elsewhere; and the errors of both stores.
MoveOutcome move_store(const std::filesystem::path& state_folder, const SharedStoreSettings& target,
                       ChainFunction chain);

}  // namespace runbook
