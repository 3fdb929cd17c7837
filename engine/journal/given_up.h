#pragma once
// Calls that somebody declares not done: marked so, marked as failed, skipped, forgotten by a
// rewind or --rerun, or cancelled with their run. What they would still do must not happen.

#include <string>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the recorded error of a call that did not finish, and may be made again. `progress`
/// describes what it has done, if anything.
Json not_done_error(const std::string& progress = {});

/// Returns whether calls_given_up() may return any for such an event.
bool gives_up_calls(const Payload& payload);
/// Returns the calls that the event gives up, or none: open ones, the one that somebody says did
/// not happen, and for a rewind and --rerun also those that are done. `before` is the state without
/// the event, and owns them.
std::vector<const CallState*> calls_given_up(const Event& event, const RunState& before);

}  // namespace runbook
