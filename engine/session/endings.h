#pragma once
// How a session ends, and what the recipe wants done then: finally and on_fail.

#include "engine/lua/globals/globals.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// Returns the exit code for an error that nobody handled: for fail() what its `exit` says, or 1;
/// for others that of the error's code, but before the first step 3 in the place of 1, and for a
/// failed step 1 in the place of 2.
int exit_code(const Error& error, const RunState& state);

/// Returns the report of a session that a failure has ended; the caller sets `run` in it.
RunReport failed(const Error& error, const RunState& state);
/// Returns the report of a session that was stopped for a person to decide, likewise without `run`.
RunReport stopped(const SessionStop& stop);

/// Runs the `finally` bodies, the last one first, if `report` ends the run for good; the `on_fail`
/// bodies, in order, if it says that the run failed. A `finally` that fails becomes the report, and
/// the others still run; an `on_fail` that fails changes nothing. Then settles the open calls of a
/// run that was ok, and says which services go on; ends those of one that is cancelled or undone,
/// unless a `finally` failed. Throws Cancelled, SessionStop, and as end_services().
Task<void> run_endings(EngineParts& parts, lua::Globals& globals, RunReport& report);

}  // namespace runbook
