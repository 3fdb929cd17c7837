#pragma once
// Failures that the recipe handles. A failed step whose failure was handled raises its recorded
// error when it is replayed, so that the recipe takes the same way again; any other is attempted
// again.
//
// A failure is fresh when it is recorded. Whatever begins or is recorded afterwards in an enclosing
// scope shows that the recipe caught it: it is handled, and so is every prefix (group, each,
// parallel) that it left on the way; those are closed. Items of one fan-out run beside each other
// and say nothing about one another. A failure inside a step that has ended is settled with that
// step, and a new attempt of a step makes everything under it open again.

#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

enum class Progress { began, recorded };
/// Notes that the step `path` began, or that something was recorded in the scope `path`: what
/// failed before in the same scope, and in those around it, was handled.
void note_progress(RunState& state, std::string_view path, Progress progress);

/// Notes a value.recorded event in the scope `path`. Most of them count as progress.
void note_value(RunState& state, std::string_view path, std::string_view function);

/// Notes that a step has failed, after note_end() for it. REQUIRES: its state has the error.
void note_failure(RunState& state, const StepState& step);
/// Notes that an attempt has ended, with this error or with null: what failed inside it is settled
/// with it. A handled failure inside it that had the same error was not handled after all.
void note_end(RunState& state, std::string_view path, const Json& error);
/// Notes that the session has ended: a handled failure with this error was not handled after all.
void note_session_end(RunState& state, const Json& error);
/// Notes that a session begins: what was not handled is attempted again.
void note_session_start(RunState& state);

/// Notes that a step was forgotten or settled by hand: it is no handled failure any more, and
/// closes nothing above it.
void reopen(RunState& state, std::string_view path);
/// Returns whether the path lies in a group, each or parallel that is closed.
bool is_closed(const RunState& state, std::string_view path);

}  // namespace runbook
