#pragma once
// A project in a database: the connection, the caller's identity and keys, and the ownership of
// runs. The tables that Store describes are in postgres_store.cc and shared_tables.cc.

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/store/postgres/changes.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/run_lease.h"
#include "engine/store/postgres/run_logs.h"
#include "engine/store/postgres/seen_events.h"
#include "engine/store/postgres/tick_table.h"
#include "engine/store/shared_store.h"

namespace runbook::postgres {

/// Returns whether the text can be sent as an ID. No run has any other ID.
bool is_plain_id(std::string_view text);

/// The lease that guards a write. The token is 0 if this process holds none.
struct Fence {
  std::string run;
  std::uint64_t token = 0;
};

class OpenProject final : public SharedStore {
 public:
  /// Throws as open_shared_store() does.
  OpenProject(std::shared_ptr<Connection> connection, SharedStoreSettings settings,
              std::filesystem::path state_folder, OpenMode mode);
  ~OpenProject() override;

  std::int64_t id() const { return id_; }
  const SeenEvents& seen_events() const { return *seen_events_; }
  /// Throws Error(lease_lost) if this process has lost a lease, so that the session stops.
  Connection& connection();
  /// Returns null unless this process has the run's lock.
  std::shared_ptr<RunLease> held_lease(const std::string& run) const;
  /// Returns the lease of `run` if this process has it, or else the lease that it took last.
  /// Throws Error(journal_unwritable) if the store is open for reading.
  Fence fence(const std::string& run = {}) const;
  /// Commits changes that have no events.
  void write(const Fence& fence, const Changes& changes);

  std::unique_ptr<RunLock> lock_run(const std::string& run, const std::string& name);
  Driver driver_of(const std::string& run);

  const std::vector<std::string>& roles() const override { return roles_; }
  const StateKeys& keys() const override { return keys_; }
  void fetch_logs(const std::string& run) override;
  std::uint64_t log_size(const std::string& run, const std::string& name) override {
    return stored_log_size(connection(), run, name);
  }
  std::string read_log(const std::string& run, const std::string& name, std::uint64_t from,
                       std::uint64_t to) override {
    return read_stored_log(connection(), run, name, from, to);
  }
  std::vector<std::string> fetch_files(const std::string& run) override;
  std::optional<std::string> read_stored_file(const std::string& run,
                                              const std::string& name) override;
  std::map<std::string, std::string> read_stored_files(const std::string& run,
                                                       std::string_view prefix) override;
  void write_stored_files(
      const std::string& run,
      const std::map<std::string, std::optional<std::string>>& contents) override;
  void put_tick(const Tick& tick) override { write_tick(connection(), id_, tick); }
  std::vector<Tick> list_ticks(const TickFilter& filter) override {
    return read_ticks(connection(), id_, filter);
  }
  std::optional<LostEvents> find_lost_events(const std::string& run) override {
    return seen_events_->find_lost(run);
  }
  std::vector<LostEvents> list_lost_events(const std::string& once_for) override {
    return seen_events_->list_lost(once_for);
  }
  void accept_lost_events(const std::string& run) override;
  bool is_lease_valid(const std::string& run) const override;
  std::string lease_failure(const std::string& run) const override {
    const std::shared_ptr<RunLease> lease = held_lease(run);
    return lease ? lease->last_failure() : "";
  }
  void wait_for_lease(const std::string& run) override;
  std::shared_ptr<SharedLease> lease_of(const std::string& run) const override;
  std::vector<LostSession> lost_sessions(const std::string& run) override;
  void forget_lost_session(const std::string& run, std::uint64_t token) override;

 private:
  std::filesystem::path folder_of(const std::string& run) const;
  void outdate_if_restored(const std::string& run);
  std::shared_ptr<RunLease> newest_lease() const;
  std::shared_ptr<RunLease> take_lease(const std::string& run, const std::string& name);

  const SharedStoreSettings settings_;
  const std::filesystem::path state_folder_;
  const OpenMode mode_;
  const StateKeys keys_ = StateKeys::from_environment();
  Array key_ids_ = Array::of_texts();  ///< empty if the store is open for reading
  const std::shared_ptr<Connection> connection_;
  std::int64_t id_ = 0;
  std::vector<std::string> roles_;
  std::unique_ptr<SeenEvents> seen_events_;
  std::map<std::string, std::int64_t> fetched_logs_;  ///< the last part, by run

  mutable std::mutex mutex_;
  std::vector<std::weak_ptr<RunLease>> leases_;  ///< the oldest first
};

}  // namespace runbook::postgres
