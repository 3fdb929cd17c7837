#pragma once
// A limit on the time of what runs under a cancellation node.

#include <chrono>
#include <memory>

#include "engine/io/loop.h"

namespace runbook {

/// A timer that cancels `node` when the time is up, unless it is destroyed first: for an attempt of
/// a step (steps.cc), a once call whose sibling has failed, the wait for a lease. Child processes
/// under the node then get INT, TERM and KILL (engine/io/process/process.h). Loop thread only.
class Deadline {
 public:
  Deadline(Loop& loop, std::chrono::milliseconds after, CancelPtr node);
  ~Deadline();
  /// Returns true once it has cancelled the node.
  bool passed() const;

 private:
  struct Timer;
  std::shared_ptr<Timer> timer_;
};

}  // namespace runbook
