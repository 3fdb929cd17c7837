#pragma once
// A clock for tests whose order of events must not depend on the speed of the machine.

#include <chrono>

#include "engine/base/clock.h"

namespace runbook {

/// Work takes no time on this clock. When a Loop has nothing to do, it advances the clock to the
/// end of the next sleep. It does not wait for child processes, sockets or other threads.
class SimulatedClock final : public Clock {
 public:
  Timestamp now() override { return time_.now(); }
  std::chrono::steady_clock::time_point steady() override { return time_.steady(); }
  void advance(std::chrono::milliseconds by) { time_.advance(by); }

 private:
  FakeClock time_{SystemClock().now()};
};

}  // namespace runbook
