#pragma once
// A run under test: the program itself, in a process that can be killed. The calls that would reach
// outside are answered by its test.

#include <string>
#include <vector>

#include "engine/module/module_list.h"

namespace runbook {

/// main() of the hidden command `runbook __tested SOCKET`: drives one session of the run that the
/// test describes, then tells how it ended, and returns 0. `modules` are the built-in ones.
/// Throws Error(internal) once the test is gone, and as open_store().
///
/// The run says its `pid`. Then the test says, all paths absolute:
/// - recipe, root, state, files; at: the time; params: texts by name; params_files
/// - run: the one to go on with, if it has begun; else a new one begins, and with `fresh` also
///   beside an unfinished one; purpose: run, cancel or undo; timeout: of the session, if it has one
/// - later: a duration to add to `at`
/// - limit, retry_failed: as the flags --limit and --retry-failed
/// - reuse, repeat: lists of steps, as the flags --reuse and --repeat; mark: { step, outcome },
///   what an operator says of the step's open call before the session
/// - approve, deny, answer: what people say; answered: names of primitives; real: of those in
///   Lua whose calls are all made for real; cut: { point: before or after, at: the event's number }
/// The run says `kind`: begun, with its id; log; call, settle, begins and ends, with a call
/// (call_answers.h) and the time; in the end ended. It waits for an answer to call: { result } or
/// { error, unknown }; to settle: { done }, { not_done } or {}; to begins: { takes_time }; to ends.
/// Calls carry `event`, the last durable event. `ended` has the replay `warnings`, and in
/// `open_calls` the event that began each step's open call.
int tested_main(const std::vector<std::string>& arguments, const ModuleList& modules);

}  // namespace runbook
