#pragma once
// How the event session.started changes the state of a run.

#include "engine/journal/run_state.h"

namespace runbook {

/// Applies the event, whose payload is `session`. Only apply() may call it.
void start_session(RunState& state, const Event& event, event::SessionStarted session);

}  // namespace runbook
