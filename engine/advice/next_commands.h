#pragma once
// What a run's state means for the person in front of it: its phase, and what to type.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the phase as it is now: running as long as somebody drives the run, also if it waits;
/// interrupted if nobody does and the last session has no recorded end; else the recorded one.
RunPhase phase_now(const RunState& state, bool driven);
/// Returns the state of a step as it is now: interrupted if the record says running and nobody
/// drives the run; else the recorded one.
State step_state_now(const StepState& step, bool driven);

/// A command to type, and what it does in a few words.
struct NextStep {
  std::string command, meaning;
  /// It repeats a finished once call, which `meaning` names. It is never first, and never in JSON.
  bool repeats_calls = false;
  /// Decides which commands a stop prints. Only `status` and JSON have those that are `unlisted`.
  enum class Rank : std::uint8_t { main, alternative, last_resort, unlisted };
  Rank rank = Rank::main;
};

inline NextStep ranked(NextStep::Rank rank, NextStep step) {
  step.rank = rank;
  return step;
}
/// Returns the at most three commands that a stop prints, by rank.
std::vector<NextStep> printed_steps(std::vector<NextStep> steps);

/// Returns what can be done in this phase at `now`, the best first. Empty if the run goes on by
/// itself, or nothing is left to do.
std::vector<NextStep> next_steps(const RunState& state, const std::string& run, RunPhase phase,
                                 Timestamp now);
/// Returns whether runbook itself now ends a run that has failed with this error, because somebody
/// has cancelled it meanwhile. Then nothing is left to type.
bool is_ended_next(const RunState& state, const Json& error);
/// Returns commands that only look: at what the failed step has printed, and at its attempts. None
/// if the run has not failed, or none of its steps has.
std::vector<std::string> look_commands(const RunState& state, const std::string& run,
                                       RunPhase phase);
/// Returns "runbook undo RUN" if an undo has begun and nobody has cancelled the run, else "runbook
/// resume RUN", which goes on with a cancel, too. `options` are added as they stand.
std::string continue_command(const RunState& state, const std::string& run,
                             std::string_view options = {});
/// Returns the commands of next_steps() that repeat no finished once call.
std::vector<std::string> next_commands(const RunState& state, const std::string& run,
                                       RunPhase phase, Timestamp now);

}  // namespace runbook
