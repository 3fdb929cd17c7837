#include "engine/io/process/lease_watch.h"

#include <algorithm>
#include <thread>

namespace runbook {
namespace {

constexpr std::chrono::milliseconds kLeaseCheckInterval{100};
constexpr std::chrono::milliseconds kKillMargin{250};
/// A dying engine closes the reaper's socket and gives up the lease one after the other.
constexpr std::chrono::milliseconds kEngineExitTime{20};

}  // namespace

void LeaseWatch::begin(FileDescriptor lease) {
  lease_ = std::make_shared<SharedLease>(std::move(lease));
}

std::chrono::milliseconds LeaseWatch::limit_pause(std::chrono::milliseconds pause) const {
  return lease_ ? std::min(pause, kLeaseCheckInterval) : pause;
}

void LeaseWatch::request_grace(const std::vector<WatchedCommand>& commands) {
  if (!lease_) {
    return;
  }
  std::chrono::milliseconds grace{0};
  for (const WatchedCommand& command : commands) {
    if (command.one_signal) {
      grace = std::max(grace, command.grace);
    }
  }
  lease_->want_grace(grace);
}

bool LeaseWatch::must_kill() const {
  return lease_ && time_since_boot() + kKillMargin >= lease_->kill_time();
}

void LeaseWatch::keep() {
  if (lease_ && !adopted_ && !lease_->has_engine() && !lease_->is_released()) {
    adopted_ = adopt_(lease_);
  }
}

void LeaseWatch::finish() {
  if (!lease_) {
    return;
  }
  lease_->remove_reaper();
  if (lease_->has_engine()) {
    std::this_thread::sleep_for(kEngineExitTime);
  }
  keep();
  adopted_.reset();
}

}  // namespace runbook
