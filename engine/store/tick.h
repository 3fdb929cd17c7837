#pragma once
// One firing of a schedule. The store keeps only the ticks that have no run.

#include <string>

#include "engine/base/clock.h"

namespace runbook {

struct Tick {
  std::string job{};       ///< the schedule's name in the cluster
  std::string schedule{};  ///< its name in commands
  std::string recipe{};
  std::string once_for{};  ///< see engine/base/tick_key.h
  Timestamp time = 0;      ///< the scheduled time
  std::string state{};     ///< the run's state; without a run: queued, skipped or failed
  std::string reason{};
  std::string blocked_by{};  ///< a run ID
  Timestamp deadline = 0;    ///< when a queued tick stops waiting
  std::string run{};
};

/// An empty member selects all.
struct TickFilter {
  std::string job{};
  std::string blocked_by{};
};

}  // namespace runbook
