#pragma once
// A non-idempotent command that started and then failed may be partly done.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the command whose failure ended the step's latest attempt, or may have been about to
/// when the attempt was interrupted. Returns null if there is none, or an operator has marked it.
const CallState* failed_command(const RunState& state, const StepState& step);

/// Returns the commands that a script had finished when it failed with this error, as "tar, scp".
/// Returns an empty string if there are none.
std::string finished_commands(const Json& error);

/// Returns whether a failed script had finished a command, or has no record of its progress.
bool is_partly_done_script(const RunState& state, const CallState& failed);

/// Returns whether a failed command may have applied a part of its `stdin_file`.
bool is_partial_load(const CallState& failed);

/// A recorded outcome is final, so the mark of a failed call applies to a copy of that call, which
/// begins with this event. Earlier versions read such a journal correctly.
event::CallBegun copy_for_mark(const CallState& failed);
bool is_copy_for_mark(const event::CallBegun& begun);
/// Returns that copy if there is one, and otherwise the call itself.
const CallState& as_marked(const RunState& state, const CallState& call);

}  // namespace runbook
