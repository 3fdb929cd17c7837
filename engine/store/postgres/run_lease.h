#pragma once
// A lease that this process holds on a run. A thread renews it and uploads the run's logs, through
// a connection of its own.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "engine/base/shared_lease.h"
#include "engine/store/postgres/changes.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/run_files.h"
#include "engine/store/postgres/run_logs.h"
#include "engine/store/postgres/seen_events.h"
#include "engine/store/shared_store.h"

namespace runbook::postgres {

/// Everything that a process needs to renew a lease.
struct LeaseGrant {
  std::string url;
  std::int64_t project = 0;
  std::string run;
  std::uint64_t token = 0;
  std::filesystem::path folder;  ///< the run's local directory
  LeaseTimes times;
  std::filesystem::path root;  ///< SharedStoreSettings::root

  std::string to_text() const;
  static LeaseGrant from_text(const std::string& text);
};

class RunLease {
 public:
  /// For the engine. `requested` is the time_since_boot() before the lease was requested. The lease
  /// is released through `store_connection`.
  RunLease(LeaseGrant grant, std::chrono::milliseconds requested,
           std::shared_ptr<Connection> store_connection);
  /// For the reaper of a dead engine.
  explicit RunLease(std::shared_ptr<SharedLease> shared);
  ~RunLease();
  RunLease(const RunLease&) = delete;
  RunLease& operator=(const RunLease&) = delete;

  const LeaseGrant& grant() const { return grant_; }
  const std::shared_ptr<SharedLease>& shared() const { return shared_; }

  // These five are thread-safe.
  bool is_valid() const;
  /// See SharedStore::lease_failure().
  std::string last_failure() const;
  /// Throws Error(lease_lost) if the lease can never be valid again.
  void require() const;
  /// Waits until is_valid(). Throws as require() does.
  void wait_until_valid() const;
  /// Records that the database has rejected the token.
  void mark_taken_over();

  /// Updates the run's directory, and starts to upload its changes. See SharedStore::fetch_files().
  std::vector<std::string> fetch_files(Connection& connection);
  /// Adds the changed files to `changes`. Call stop_collecting() if their commit fails.
  void collect_files(Connection& connection, Changes& changes);
  void stop_collecting() { files_.reset(); }
  /// Prepares note_commit(). Only the first call reads the database.
  void open_seen_record(const SeenEvents& seen);
  /// Records the last event of a commit. A failure prints a warning, and ends the recording.
  void note_commit(const SeenEvents& seen, const StoredEvent& last);
  /// Tells whether the journal's last session has ended, and so has no running command.
  void set_settled(bool is_settled) { is_settled_ = is_settled; }

  /// Stops the thread and uploads the rest. Releases the lease, unless a reaper has to end commands
  /// first. A failure only prints a warning, because an unreleased lease expires.
  void close();

 private:
  void start();
  void work();
  void renew();
  void upload_logs(Connection& connection);
  void upload_rest(Connection& connection);
  /// Uploads the rest and releases the lease. Prints a warning if either fails.
  void release(Connection& connection);
  void write(Connection& connection, const Changes& changes) const;

  const LeaseGrant grant_;
  const std::shared_ptr<SharedLease> shared_;
  const std::shared_ptr<Connection> store_connection_;  ///< null in the reaper
  const StateKeys keys_ = StateKeys::from_environment();
  std::atomic<std::chrono::milliseconds> valid_until_{};
  std::atomic<bool> is_taken_over_ = false;
  std::atomic<bool> uploads_logs_ = false;
  std::atomic<bool> is_closing_ = false;

  // Used by the store's thread.
  std::optional<RunFiles> files_;
  std::optional<SeenEvent> seen_record_;
  FileDescriptor seen_file_;
  bool has_opened_seen_record_ = false;
  bool has_recorded_token_ = false;
  bool is_settled_ = false;

  // Used by the lease's thread.
  Connection connection_{SharedStoreSettings{.url = grant_.url, .root = grant_.root}};
  std::optional<LogUpload> logs_;
  Changes unsent_logs_;
  bool has_more_logs_ = false;

  mutable std::mutex mutex_;
  std::string failure_;  ///< the thread's last error since the last renewal
  std::condition_variable closing_;
  std::thread thread_;
};

}  // namespace runbook::postgres
