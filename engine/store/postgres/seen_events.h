#pragma once
// Remembers the last committed event of each run that has a directory in this checkout, to notice
// when the database has lost it. The record is the file `seen` in the run's directory. It is
// written in place after the commit and never synced, so it can be old or unreadable, but never
// ahead.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/store/lost_events.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/shared_store.h"

namespace runbook::postgres {

struct SeenEvent {
  std::string run;
  Sequence sequence = 0;
  std::int64_t link = 0;
  std::string recipe{};
  std::string once_for{};
  // A checkout may use several databases and projects. A missing run counts as lost only in the
  // project at this address, or in one that has this older run, as after a restore to a new server.
  std::string address{};
  std::string oldest_run{};
};

class SeenEvents {
 public:
  /// `connection` must be connected, and outlive this object.
  SeenEvents(Connection& connection, std::int64_t project, const SharedStoreSettings& settings,
             const std::filesystem::path& state_folder);

  // See lost_events.h.
  std::optional<LostEvents> find_lost(const std::string& run) const;
  std::vector<LostEvents> list_lost(const std::string& once_for) const;

  /// Returns the run's record, for advance(). Returns nullopt if the run does not exist, or has
  /// lost events: its record then stays as it is until forget().
  std::optional<SeenEvent> open(const std::string& run) const;
  /// Records a committed event. Opens `file` unless an earlier call has left it open. Returns false
  /// if the file cannot be written.
  bool advance(SeenEvent& record, FileDescriptor& file, Sequence sequence, std::int64_t link) const;
  /// Records an event that was read, if it is new and the run has a writable directory.
  void note_read(const std::string& run, Sequence sequence, std::int64_t link) const;
  /// Throws Error(file_unwritable).
  void forget(const std::string& run) const;

 private:
  std::filesystem::path file_of(const std::string& run) const { return runs_ / run / "seen"; }
  std::optional<SeenEvent> read(const std::string& run) const;
  std::vector<LostEvents> lost_among(const std::vector<SeenEvent>& records) const;

  Connection& connection_;
  std::int64_t project_;
  std::string address_;  ///< statements append the name of the database
  std::filesystem::path runs_;
};

}  // namespace runbook::postgres
