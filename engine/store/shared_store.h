#pragma once
// The additional functions of a store that several machines share. See Store::shared().
//
// Const functions are thread-safe. The others have the threading rules and errors of Store, and
// may also throw Error(store_unreachable | lease_lost).

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/shared_lease.h"
#include "engine/base/state_keys.h"
#include "engine/store/lost_events.h"
#include "engine/store/lost_session.h"
#include "engine/store/store.h"
#include "engine/store/tick.h"

namespace runbook {

struct LeaseTimes {
  /// A lease that is not renewed expires after this time.
  std::chrono::milliseconds duration{15'000};
  /// Running commands continue for this time after the lease has expired.
  std::chrono::milliseconds outage{120'000};
  /// Commands then have this time to exit. Tools that save state, such as terraform, get longer.
  std::chrono::milliseconds grace{20'000};
};

struct SharedStoreSettings {
  std::string url;  ///< has no password
  std::string project{};
  LeaseTimes lease{};
  /// The base of relative paths in `url`, and the directory of the password command.
  std::filesystem::path root{};
  /// The first connection is retried for this time while the server is unavailable.
  std::chrono::milliseconds startup_wait{0};
  /// If set, a statement fails when the server is silent for this time, and is never retried.
  std::optional<std::chrono::milliseconds> fail_after{};
};

class SharedStore {
 public:
  SharedStore() = default;
  virtual ~SharedStore() = default;
  SharedStore(const SharedStore&) = delete;
  SharedStore& operator=(const SharedStore&) = delete;

  /// Returns the authenticated role, followed by the roles that it is a member of.
  virtual const std::vector<std::string>& roles() const = 0;
  /// Returns the keys of RUNBOOK_STATE_KEY, which may be empty.
  virtual const StateKeys& keys() const = 0;

  /// Downloads the parts of the run's step logs that its local directory lacks.
  virtual void fetch_logs(const std::string& run) = 0;
  /// Returns how many bytes the database has of the log with this file name.
  virtual std::uint64_t log_size(const std::string& run, const std::string& name) = 0;
  /// Returns its bytes between two offsets. REQUIRES: from <= to <= log_size().
  virtual std::string read_log(const std::string& run, const std::string& name, std::uint64_t from,
                               std::uint64_t to) = 0;
  /// Updates the other files in the run's local directory. If this process has the run's lock, each
  /// later append() also uploads the files that have changed. Returns the names of the directories
  /// and files that exceeded the size limit on another host and are missing here. Throws
  /// Error(state_key_missing) if a file cannot be decrypted.
  virtual std::vector<std::string> fetch_files(const std::string& run) = 0;
  /// Returns a stored file of the run without writing it to the disk; nullopt if there is none.
  /// Throws Error(state_key_missing).
  virtual std::optional<std::string> read_stored_file(const std::string& run,
                                                      const std::string& name) = 0;
  /// Likewise returns the stored files whose names have this prefix, by name.
  virtual std::map<std::string, std::string> read_stored_files(const std::string& run,
                                                               std::string_view prefix) = 0;
  /// Replaces stored files in one commit, likewise; nullopt removes one. REQUIRES: the run's lock,
  /// and no call of fetch_files() under it.
  virtual void write_stored_files(
      const std::string& run,
      const std::map<std::string, std::optional<std::string>>& contents) = 0;

  /// Adds or updates a tick, also if the store is open for reading.
  virtual void put_tick(const Tick& tick) = 0;
  /// Returns the ticks that still have no run, the newest first.
  virtual std::vector<Tick> list_ticks(const TickFilter& filter) = 0;

  // See lost_events.h.
  virtual std::optional<LostEvents> find_lost_events(const std::string& run) = 0;
  virtual std::vector<LostEvents> list_lost_events(const std::string& once_for) = 0;
  /// Forgets what this checkout has seen of the run. Throws Error(run_locked | file_unwritable).
  virtual void accept_lost_events(const std::string& run) = 0;

  /// Returns false if this process has taken the run's lock and cannot be sure that it still has
  /// it.
  virtual bool is_lease_valid(const std::string& run) const = 0;
  /// Returns why the last renewal of the run's lease failed; empty if none has failed.
  virtual std::string lease_failure(const std::string& run) const = 0;
  /// Waits until is_lease_valid(). Throws Error(lease_lost) if the lease cannot be renewed any
  /// more.
  virtual void wait_for_lease(const std::string& run) = 0;
  /// Returns the state of the run's lease, for its reaper; null if this process has no lock.
  virtual std::shared_ptr<SharedLease> lease_of(const std::string& run) const = 0;

  /// Returns the run's leases that expired, or were taken over, without being released.
  virtual std::vector<LostSession> lost_sessions(const std::string& run) = 0;
  /// Records that the commands of a lost session have ended. REQUIRES: the run's lock.
  virtual void forget_lost_session(const std::string& run, std::uint64_t token) = 0;
};

/// Throws Error(state_key_missing) if `store` is not null and has no key. `subject` names the data
/// that would be encrypted: "a signed transaction".
void require_state_key(const SharedStore* store, std::string_view subject);

/// Connects to the database. `state_folder` holds the local directories of runs. Throws
/// Error(store_unreachable | store_not_initialized | store_too_new | state_key_missing).
std::unique_ptr<Store> open_shared_store(const SharedStoreSettings& settings,
                                         const std::filesystem::path& state_folder, OpenMode mode);

/// For the reaper of an engine that has died: renews the engine's lease until the result is
/// destroyed, and then uploads the run's logs and files and releases the lease. Does not block.
std::unique_ptr<RunLock> adopt_lease(std::shared_ptr<SharedLease> lease);

}  // namespace runbook
