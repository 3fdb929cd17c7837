#pragma once
// Removes runs from a project's store. The caller decides which ones. Errors are those of Store.
//
// Each function is atomic, and the store records how far a removal has got, so that the next
// process can finish it. Nonces, leases and the history of the project state are never removed.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>

#include "engine/store/store.h"

namespace runbook {

class Pruner {
 public:
  virtual ~Pruner() = default;

  /// Deletes the runs with their events and inboxes, and records them as pruned. REQUIRES: the
  /// caller has their locks.
  virtual void remove_runs(std::span<const std::string> runs, Timestamp now) = 0;
  /// Returns the IDs of the runs that are recorded as pruned.
  virtual std::set<std::string> pruned_runs() = 0;
  /// Drops the record of runs pruned before `time`, unless they have a RunRow::once_for or still
  /// await compact(). REQUIRES: their directories are gone.
  virtual void forget_pruned(Timestamp time) = 0;

  /// Returns whether runs were removed since the last successful compact().
  virtual bool needs_compaction() = 0;
  /// Deletes the blobs that no event names, and rewrites the store without the deleted content.
  /// Returns false and does nothing unless `is_idle`, which is called while no process can write,
  /// confirms that no run is executing: such a run commits a blob before the event that names it.
  virtual bool compact(const std::function<bool()>& is_idle) = 0;
  /// Returns the bytes that the store occupies, without the directories of runs.
  virtual std::uintmax_t size() = 0;
};

/// REQUIRES: the store is open for writing (open_store()), and so has the current format.
std::unique_ptr<Pruner> open_pruner(const std::filesystem::path& state_folder);

}  // namespace runbook
