#pragma once
// Knows which steps run now, and how far each loop and group is: the terminal is drawn between
// events, too.

#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

#include "engine/journal/run_state.h"

namespace runbook {

struct LiveStep {
  Sequence begun = 0;  ///< the event that began it
  Kind kind = Kind::step;
  std::uint32_t attempt = 1;
  Timestamp started = 0;
  bool waits = false;   ///< for a condition, a time, a person
  std::string detail;   ///< what it waits for
  std::string ending;   ///< what happens at `until`: "gives up"
  Timestamp until = 0;  ///< 0: nobody knows
};

/// What ended under a path.
struct StepCounts {
  std::size_t done = 0, failed = 0, skipped = 0;
};

class TreeSteps {
 public:
  /// Notes which steps the event has begun, ended, or lets wait.
  void event(const Event& event, const RunState& state);

  /// Returns what runs now, by path.
  const std::map<std::string, LiveStep, std::less<>>& running() const { return running_; }
  /// Returns what has ended one level below `prefix`; in the whole session for "".
  const StepCounts& progress(std::string_view prefix) const;
  /// Returns a step that runs now; null if none does at this path.
  const LiveStep* find(std::string_view path) const;

 private:
  LiveStep* live(std::string_view path);
  void begin(const Event& event, const event::StepStarted& started);
  void end(const std::string& path, State state);

  StepCounts total_;
  std::map<std::string, LiveStep, std::less<>> running_;
  std::unordered_map<std::string, StepCounts, PathHash, std::equal_to<>> progress_;
};

}  // namespace runbook
