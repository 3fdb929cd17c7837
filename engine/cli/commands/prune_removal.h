#pragma once
// Removes the runs that `runbook prune` has selected: first their rows, then their directories,
// then unused blobs and free pages. Each call also finishes what an interrupted one has left.

#include <cstdint>
#include <string_view>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/error.h"
#include "engine/cli/commands/prune_selection.h"

namespace runbook {

struct PruneOutcome {
  /// "done", "not_needed", "skipped" (a run is executing) or "failed".
  std::string_view compaction = "not_needed";
  std::uintmax_t store_bytes_freed = 0;
  std::vector<Error> errors;  ///< of work that was left undone
};

/// Removes the entries that are not kept, and marks as kept those that it could not remove. Throws
/// if the store cannot be opened for writing; later errors are returned in the outcome.
PruneOutcome remove_selected_runs(const Project& project, Clock& clock, Timestamp now,
                                  std::vector<PruneEntry>& entries);

}  // namespace runbook
