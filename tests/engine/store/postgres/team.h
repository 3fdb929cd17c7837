#pragma once
// Checkouts of one project that have only the database in common.

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <ios>
#include <memory>
#include <string>
#include <utility>

#include "engine/base/state_keys.h"
#include "engine/store/shared_store.h"
#include "engine/store/store.h"
#include "tests/engine/store/rows.h"
#include "tests/engine/store/test_database.h"
#include "tests/support/temporary_folder.h"

namespace runbook::team {

inline constexpr const char* kRun = "a";
inline constexpr const char* kKey =
    "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";
inline constexpr const char* kNoKey = "";

/// Returns an empty database whose leases are not renewed during a test. Their owners therefore do
/// not notice a takeover before they write.
inline TestDatabase new_database() {
  TestDatabase database;
  database.settings.lease.duration = std::chrono::hours(1);
  return database;
}

struct Checkout {
  explicit Checkout(const TestDatabase& database, std::string own_keys = kKey)
      : keys(std::move(own_keys)) {
    ::setenv(kStateKeyVariable, keys.c_str(), 1);
    store = database.open(folder.path() / ".runbook");
  }

  SharedStore& shared() const { return *store->shared(); }

  /// Takes the lock of kRun, and creates the run if it does not exist.
  void take() {
    ::setenv(kStateKeyVariable, keys.c_str(), 1);  // the lease reads them, too
    lock = store->lock_run(kRun, "runbook resume");
    if (!store->find_run(kRun)) {
      store->create_run(run_row(kRun));
    }
  }
  /// Returns a commit of one more event.
  Append next() const {
    const Sequence head = store->find_run(kRun).value().head;
    return append_of(kRun, head, {stored_event(head + 1)});
  }
  void commit() const { store->append(next()); }

  /// Returns a path in the run's directory.
  std::filesystem::path path(const std::string& name) const {
    return folder.path() / ".runbook" / "runs" / kRun / name;
  }
  void write(const std::string& name, const std::string& content,
             std::ios::openmode mode = std::ios::trunc) const {
    std::filesystem::create_directories(path(name).parent_path());
    std::ofstream(path(name), mode) << content;
  }

  std::string keys;
  TemporaryFolder folder;
  std::unique_ptr<Store> store;
  std::unique_ptr<RunLock> lock;
};

}  // namespace runbook::team
