#pragma once
// A person says of the call in which a step was cut off that it happened, or that it did not. The
// body of the step then runs again, and does what follows the call.

#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct CallVerdict {
  bool done = false;
  Json result;  ///< done: what the call returns, as it is recorded
  std::string reason, actor;
};

struct SettledCall {
  std::vector<Payload> events;        ///< must directly follow the last event of the run
  Sentence sentence;                  ///< for who said it, on several lines
  std::vector<std::string> nested{};  ///< the steps to which the events also apply
};

/// Returns the call to which `call-done` or `not-done` applies, or null.
const CallState* call_meant(const RunState& state, const StepState& step, bool is_done);

/// Returns the events that mark the step's first open call, or else its failed command. Without
/// either, they correct its latest marked call; "not done" also reverts a mark or a skip of the
/// whole step. Throws Error(nothing_asked) if the step has succeeded by itself, or has no such
/// call.
SettledCall settle_call(const RunState& state, const std::string& run, const StepState& step,
                        CallVerdict word);

/// Returns the lines, each after a newline, about a call that stays open although `step` has been
/// marked as done, or else skipped or marked as failed.
Sentence open_call_notice(const std::string& run, const std::string& step, const CallState& call,
                          bool is_done);

/// Returns a newline and what a step that was cut off will not do once it is marked done as a
/// whole, or skipped; an empty text if it has no open call.
Sentence left_out_by_hand(const RunState& state, const std::string& run, const StepState& step);

/// Returns an enclosing step that a resume replays without entering it, or null. The operator's own
/// decisions do not count, because they can be withdrawn in any order.
const StepState* replayed_outer_step(const RunState& state, const StepState& step);

}  // namespace runbook
