#pragma once
// Compares the working directories in which the sessions of a run have executed.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the ID of the working directory of the session that appended this event; empty if that
/// session recorded none.
std::string directory_at(const RunState& state, Sequence event);

/// Returns whether the event was appended in another working directory than that of the latest
/// session.
bool was_elsewhere(const RunState& state, Sequence event);

}  // namespace runbook
