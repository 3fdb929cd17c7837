#pragma once
// How the event session.started changes the state of a run.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Applies the event, whose payload is `session`. Only apply() may call it.
void start_session(RunState& state, const Event& event, event::SessionStarted session);
/// Notes that the session has loaded a changed source. Earlier answers were about other code.
void note_edit(RunState& state, Sequence event, const std::string& file);

}  // namespace runbook
