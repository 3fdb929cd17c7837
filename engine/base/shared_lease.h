#pragma once
// The state of a run's lease, in memory that the engine shares with its reaper. The engine moves
// the deadline with each renewal. Once the deadline has passed, it can never be moved again, so the
// two processes agree on whether the commands may continue.

#include <chrono>
#include <cstdint>
#include <string>

#include "engine/base/fs/file.h"

namespace runbook {

/// Returns the time since boot. Unlike steady_clock, it includes the time of a suspend.
std::chrono::milliseconds time_since_boot();

/// All functions are thread-safe.
class SharedLease {
 public:
  /// Creates the memory. `description` tells another process how to renew the lease. Throws
  /// Error(internal).
  SharedLease(const std::string& description, std::chrono::milliseconds deadline,
              std::chrono::milliseconds grace);
  /// Maps the memory of another process. Throws Error(internal).
  explicit SharedLease(FileDescriptor descriptor);
  ~SharedLease();
  SharedLease(const SharedLease&) = delete;
  SharedLease& operator=(const SharedLease&) = delete;

  int descriptor() const { return descriptor_.get(); }
  std::string description() const;

  /// Returns whether the deadline, a time_since_boot(), has passed. If so, commands must end.
  bool is_overdue() const;
  /// Returns the time until the deadline.
  std::chrono::milliseconds time_left() const;
  /// Moves the deadline, and records the grace period that the store has accepted with it. Returns
  /// false if the lease is overdue.
  bool extend(std::chrono::milliseconds deadline, std::chrono::milliseconds grace);
  /// Makes the lease overdue now.
  void revoke();
  /// Returns the time_since_boot() after which the next owner assumes that no command is running.
  std::chrono::milliseconds kill_time() const;

  /// The grace period that the running commands need. The next renewal reports it to the store.
  std::chrono::milliseconds wanted_grace() const;
  void want_grace(std::chrono::milliseconds grace);

  /// Returns whether the engine still manages the lease. REQUIRES: this is another process.
  bool has_engine() const;
  /// Called by the engine when it stops managing the lease. Its death has the same effect.
  void leave();

  /// Counts the reapers that may still have running commands.
  int reapers() const;
  void add_reaper();
  void remove_reaper();
  /// Whether the lease has been given back to the store.
  bool is_released() const;
  void set_released();

 private:
  struct Memory;
  void map();

  FileDescriptor descriptor_;
  Memory* memory_ = nullptr;
};

}  // namespace runbook
