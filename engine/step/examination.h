#pragma once
// What became of calls that were cut off. Nobody guesses: the step's own probe is asked first, then
// those of the primitives, and in the end a person.

#include <optional>
#include <string>

#include "engine/step/session.h"

namespace runbook {

struct ExaminationResult {
  std::optional<RawJson> result;  ///< the step is done, and this is recorded
  bool has_done = false;          ///< a call did happen
  bool has_not_done = false;      ///< a call did not happen
};

/// Finds out what became of the step's open calls, and records it: then each has an end, or this
/// throws. Only where the step's own probe says that it is done may one stay open that uses up a
/// resource. Throws Error if the step has failed by that; SessionStop if nobody can tell, and its
/// on_unknown does not settle it; Cancelled. REQUIRES: the step has calls without an end.
Task<ExaminationResult> examine_step(Session& session, const Scope& outer, std::string path,
                                     const StepSpec& spec);

/// Ends a dry run at a step that a real resume would have to examine: a probe may have side
/// effects.
[[noreturn]] void stop_dry_run_at(const RunState& state, const std::string& path);

/// Asks at once about a call that ended with an error which proves nothing. Returns nullopt if it
/// happened after all, which is then recorded; else the call's error, whose `effect` says what is
/// known now. What is still in progress is not waited for.
Task<std::optional<Error>> examine_failure(Session& session, const CallState& call, Error failure,
                                           CancelPtr cancel);

/// For cancel and undo: asks the probes of the recipe's open calls that hold no resource, waits
/// while one is in progress, and records the outcomes. A call whose probe fails or cannot tell is
/// reported and stays open. Throws SessionStop if one is still in progress after 15 minutes, and
/// Cancelled.
Task<void> wait_for_open_calls(Session& session);

/// Which open calls settle_calls() is about.
enum class OpenCalls {
  before_finally,  ///< all but those of `finally`, whose steps may have probes
  all,
  payments,         ///< only what was signed with a nonce, and for 10 s at most
  recipe_payments,  ///< likewise, but not those of `finally`, `on_fail` and undo steps
};
/// Finds out what became of open calls, also of steps that the recipe no longer asks for, and
/// records it. Throws SessionStop if nobody can tell or a payment may still happen, and Cancelled.
Task<void> settle_calls(Session& session, OpenCalls which);

/// Ends the open calls of steps that their probe has finished, except those that hold a resource.
/// Call it at the start of a session, because a crash can separate the result from the ends of its
/// calls.
void close_calls_of_probed_steps(Session& session);

}  // namespace runbook
