#pragma once
// Leases of the store, as the calls of one session share them. One call at a time has a lease, in
// the order in which they asked; the session keeps it between them, but not for long, since other
// runs wait for it, too.

#include <chrono>
#include <memory>
#include <string>

#include "engine/step/session.h"

namespace runbook::lua {

class Leases {
 public:
  explicit Leases(Session& session);
  ~Leases();  ///< what is still held runs out by itself
  Leases(const Leases&) = delete;
  Leases& operator=(const Leases&) = delete;

  /// A lease that a call has. Its end passes the lease on to the session's next call, or gives it
  /// back once all that was appended to the journal is durable.
  class Held;

  /// Waits for the session's other calls, then for other runs, and returns the lease, which is
  /// renewed until that is destroyed. Throws Cancelled, and Error(lock_held), transient, which says
  /// who has it, if either takes longer than `timeout`. `holder` is this run's id.
  Task<std::shared_ptr<Held>> hold(std::string name, std::string holder,
                                   std::chrono::milliseconds timeout, CancelPtr cancel);

 private:
  struct Entry;
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace runbook::lua
