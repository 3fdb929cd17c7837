#pragma once
// The signals that stop a session.

#include <functional>
#include <memory>

#include "engine/io/loop.h"

namespace runbook {

/// Turns signals into a level of stop while it lives; `on_stop` has to end the children. A Ctrl-C
/// raises it by one; SIGTERM and SIGHUP make it `terminate` at least. Those that were ignored
/// before, as by nohup, stay so. SIGPIPE is ignored from then on.
class Signals {
 public:
  /// Calls `on_stop` on the loop when the level rises. While it lives, run() always has work.
  /// With `on_hang_up`, SIGHUP calls that function instead, and leaves the level as it is. The
  /// function is also called if the process has had a hang-up before.
  Signals(Loop& loop, std::function<void(StopLevel, int signal)> on_stop,
          std::function<void()> on_hang_up = {});
  ~Signals();  ///< puts the terminal's settings back
  /// Returns how firmly the session is to be stopped; none if no signal came.
  StopLevel level() const;
  int signal() const;  ///< the signal that began the stop, 0 if none

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace runbook
