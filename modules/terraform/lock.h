#pragma once
// The lock of a state: who holds it, and whether that is a terraform of this run that was killed.

#include "engine/module/module.h"

namespace runbook::terraform {

/// A lock of a state. Some backends say its id alone.
struct Lock {
  std::string id;
  std::string who;      ///< "ada@web1"; empty: the backend does not say
  std::string action;   ///< "apply"
  std::string created;  ///< "2026-12-20 15:19:18", in UTC
};

/// Returns the lock that has kept a command from working, from what the command printed; nullopt if
/// there was none.
std::optional<Lock> lock_in(std::string_view err);

/// Returns whether a killed apply of this run has left the lock; false while any terraform works on
/// this machine. Containers of one name can deceive it: free none unasked. REQUIRES: make_ready().
bool is_left_by_this_run(Call& call, const Lock& lock);

}  // namespace runbook::terraform
