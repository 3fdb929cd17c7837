#pragma once
// Once calls that an edit of the recipe has moved to another step, as splitting a failed step does.
// A call is identified by its step, so the other step would make it a second time.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "engine/journal/next_action.h"

namespace runbook {

/// Finds the calls from before the last edit that their own steps have not repeated since.
class MovedCalls {
 public:
  /// Notes that the call's own step has reached it again in this session.
  void note_replayed(const CallState& call) { replayed_.insert(call.begun); }

  /// Returns a finished or open call of another step that equals `request`, if that step is
  /// unfinished and has not reached the call in this session, has finished without it, or was
  /// merged into the requesting step. Returns null if there is none, and always if the recipe was
  /// not edited. `state` owns the call.
  const CallState* find(const RunState& state, const SessionView& view, const CallRequest& request);

 private:
  void index(const RunState& state);

  std::size_t edits_ = 0;  ///< that `calls_` was built for
  std::unordered_map<std::string, std::vector<std::uint32_t>> calls_;
  std::unordered_set<Sequence> replayed_;
};

/// Returns the step's finished calls from before an edit that are not in `claimed`.
std::vector<Sequence> dropped_calls(const RunState& state, std::string_view step,
                                    const std::unordered_set<Sequence>& claimed);

/// Returns the Error(step_renamed) that asks whether `step` is about to repeat `call`.
Error looks_moved(std::string_view step, const CallState& call);

/// Applies a kMovedCall event. Later equal calls of the former step move up by one occurrence.
/// Returns false if the event names no call.
bool move_call(RunState& state, StepState& to, const event::ValueRecorded& moved);

}  // namespace runbook
