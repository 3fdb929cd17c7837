#pragma once
// The reaper's duties towards the lease of a run in a shared store. With a local store there is no
// lease, and no function does anything.

#include <chrono>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/base/shared_lease.h"
#include "engine/io/process/watched_command.h"

namespace runbook {

/// Renews a dead engine's lease until the result is destroyed, and then releases it.
using AdoptLease = std::function<std::shared_ptr<void>(std::shared_ptr<SharedLease>)>;

class LeaseWatch {
 public:
  explicit LeaseWatch(AdoptLease adopt) : adopt_(std::move(adopt)) {}

  /// Takes the descriptor of the engine's SharedLease.
  void begin(FileDescriptor lease);
  /// Shortens a pause, so that the reaper notices an overdue lease in time.
  std::chrono::milliseconds limit_pause(std::chrono::milliseconds pause) const;
  /// Asks for the grace period that these commands need in order to save their state.
  void request_grace(const std::vector<WatchedCommand>& commands);

  /// Returns whether the commands must end, even if the engine is alive.
  bool is_overdue() const { return lease_ && lease_->is_overdue(); }
  /// Returns whether the next owner is about to assume that no command is running.
  bool must_kill() const;

  /// Starts to renew the lease if the engine has died. Call it regularly while commands end.
  void keep();
  /// Reports that all commands have ended. Releases the lease if the engine has died.
  void finish();

 private:
  AdoptLease adopt_;
  std::shared_ptr<SharedLease> lease_;
  std::shared_ptr<void> adopted_;
};

}  // namespace runbook
