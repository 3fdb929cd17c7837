#pragma once
// What ends a session from outside: Ctrl-C, SIGTERM, SIGHUP, --timeout.

#include <chrono>
#include <functional>
#include <optional>

#include "engine/io/terminal/signals.h"
#include "engine/session/engine_parts.h"

namespace runbook {

class Stops {
 public:
  /// Cancels the session when such an end comes, and after a signal says what the next Ctrl-C would
  /// do. SIGHUP only calls `on_hang_up`, if there is one. REQUIRES: the parts outlive it, and their
  /// loop does not run after it.
  Stops(EngineParts& parts, RunReporter& reporter, std::optional<std::chrono::milliseconds> timeout,
        std::function<void()> on_hang_up = {});
  Stops(const Stops&) = delete;
  Stops& operator=(const Stops&) = delete;

  /// Returns whether the session was stopped in this way.
  bool stopped() const { return signal_ != 0 || timed_out_; }
  /// Returns how a cancelled session ends: interrupted, exit 124 (time), 130 (Ctrl-C), else 143.
  RunReport ending() const;
  /// Returns a node that the next signal cancels.
  CancelPtr next_signal() { return next_signal_ = Cancel::root(); }

 private:
  int signal_ = 0;  ///< the first
  bool timed_out_ = false;
  CancelPtr next_signal_ = Cancel::root();
  Signals signals_;
};

}  // namespace runbook
