#pragma once
// What the journal records and RunState does not keep: earlier attempts, sessions and decisions.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/store/store.h"

namespace runbook {

struct TimeInterval {
  Timestamp from = 0, to = 0;
};

struct RunHistory {
  struct Wait {
    TimeInterval time;
    std::string why;
  };
  struct Attempt {
    std::uint32_t number = 0;
    TimeInterval time;
    State state = State::running;
    RawJson error;
    std::string log;          ///< file name, from the path that the step had then
    std::vector<Wait> waits;  ///< within the attempt, and before the retry that follows it
  };
  struct Session {
    TimeInterval time;
    event::SessionStarted started;
    std::string actor;  ///< as in a decision: "USER@HOST", or "USER@web"
    RunPhase phase = RunPhase::running;
    int exit = -1;  ///< -1 if no end is recorded
  };
  struct Decision {
    Timestamp time = 0;
    std::string actor, action, step, reason;
    bool is_in_step = false;  ///< it is about a call of the step

    /// Returns the words that precede the step's name.
    std::string lead() const { return is_in_step ? action + " in" : action; }
  };

  std::vector<std::vector<Attempt>> attempts;  ///< by StepState::index
  std::string starter{};                       ///< in the form of Session::actor
  std::vector<Session> sessions;
  std::vector<Decision> decisions;
  std::vector<Decision> repairs{};   ///< marks and skips that no session has followed yet
  std::vector<TimeInterval> pauses;  ///< between sessions and at prompts; ordered and disjoint
  TimeInterval time;
};

/// Builds the state and the history of a run one event at a time.
class RunHistoryReader {
 public:
  RunHistoryReader();
  ~RunHistoryReader();

  /// Throws as apply() does.
  void read(const Event& event);
  const RunState& state() const { return state_; }
  /// Returns the history so far. If `driven`, what has not ended lasts until `now`.
  RunHistory history(bool driven, Timestamp now) const;

 private:
  class Fold;
  RunState state_;
  std::unique_ptr<Fold> fold_;
};

/// Reads the events that `state` was made from. If `driven`, what has not ended lasts until `now`.
/// Throws as read_run_state() does.
RunHistory read_run_history(Store& store, const std::string& run, const RunState& state,
                            bool driven, Timestamp now);

}  // namespace runbook
