#pragma once
// A local store as the source of `runbook store move`. Unlike a Store, it can read all rows, and it
// can be opened after it has been closed (sqlite_move_mark.h). Errors are those of Store.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/fs/file_lock.h"
#include "engine/store/sqlite.h"
#include "engine/store/sqlite_move_mark.h"
#include "engine/store/store.h"

namespace runbook {

struct PrunedRecord {
  RunRow run;  ///< see Store::runs_once_for()
  std::string origin;
  Timestamp time = 0;
  int stage = 0;
};

class MoveSource {
 public:
  /// Throws Error(store_not_movable) if another process is moving the store.
  explicit MoveSource(const std::filesystem::path& folder);

  const std::optional<MoveMark>& mark() const { return mark_; }
  Error moved_error() const { return moved_store_error(database_.path(), *mark_); }
  const std::filesystem::path& folder() const { return folder_; }
  std::filesystem::path run_directory(const std::string& run) const {
    return folder_ / "runs" / run;
  }

  /// Migrates the store if necessary, and keeps all writers out until write_mark() or destruction.
  /// Throws Error(store_not_movable) unless every run is idle. REQUIRES: there is no mark.
  void freeze();
  /// Closes the store durably, or updates its mark. REQUIRES: freeze(), or a mark.
  void write_mark(const MoveMark& mark);
  /// Makes the store usable again. REQUIRES: a mark.
  void remove_mark();

  // These return rows in the order in which they were written. REQUIRES: freeze(), or a mark.
  std::vector<RunRow> runs();
  std::vector<PrunedRecord> pruned_records();
  /// Returns the open calls and the nonces.
  Append calls();
  void read_events(const RunRow& run, const std::function<void(StoredEvent&)>& visit);
  void read_state(const std::function<void(StateEntry)>& visit);
  void read_blobs(
      const std::function<void(std::string_view hash, std::string_view content)>& visit);

 private:
  void require_idle() const;
  void lock_unfinished_runs();

  std::filesystem::path folder_;
  FileLock move_lock_;
  std::vector<FileLock> run_locks_;
  Database database_;
  std::optional<Transaction> transaction_;
  std::optional<MoveMark> mark_;
};

}  // namespace runbook
