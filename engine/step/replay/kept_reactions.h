#pragma once
// Finds the reaction to a failure, such as a rollback, that has finished after an earlier
// occurrence of that failure. It is only replayed, so the error must say that it has not happened
// this time.
//
// The error's detail `kept_reaction` gets its `work`, and the `steps` whose --rerun repeats it.

#include "engine/base/error.h"
#include "engine/step/replay/rules/trace.h"
#include "engine/step/session.h"

namespace runbook {

/// For the error of an attempt. `trace` includes that attempt.
void note_kept_reaction(const RunState& state, const Attempt& attempt, const replay::Trace& trace,
                        Error& error);
/// For the error that has escaped the recipe.
void note_kept_reaction(const Session& session, Error& error);

}  // namespace runbook
