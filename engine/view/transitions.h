#pragma once
// Puts an event into one word and one line: the same in every view that shows lines.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "engine/advice/suggested_commands.h"
#include "engine/journal/run_state.h"
#include "engine/view/style.h"

namespace runbook {

struct Transition {
  std::string what;  ///< "running", "FAIL"
  std::string text;
  Color color = Color::none;  ///< of the word
};

struct RunningSteps {
  std::size_t count = 0;
  std::string_view oldest;  ///< its path, valid until the next event
  Timestamp oldest_started = 0;
};

class Transitions {
 public:
  explicit Transitions(StateOption state_option) : state_option_(std::move(state_option)) {}
  void begun(const std::string& run) { run_ = run; }
  /// Returns what the event says to a person; nullopt if it says nothing. `state` may be ahead of
  /// it.
  std::optional<Transition> of(const Event& event, const RunState& state);
  /// Returns the steps that are running one level below `path`.
  RunningSteps running_in(std::string_view path) const;

 private:
  StateOption state_option_;
  std::string run_;
  std::unordered_map<std::string, Timestamp> started_;
};

/// Returns "RB0612 kubectl exited with 1"; empty if `error` is no object.
std::string error_text(const Json& error);

}  // namespace runbook
