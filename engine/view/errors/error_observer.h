#pragma once
// Lets a command that `runbook serve` has started pass an error's answers to the server.

#include <functional>

#include "engine/base/error.h"

namespace runbook {

/// Returns the function that error_lines() calls with its error; empty by default.
/// REQUIRES: it is only assigned while no other thread is running.
inline std::function<void(const Error&)>& error_observer() {
  static std::function<void(const Error&)> observer;
  return observer;
}

}  // namespace runbook
