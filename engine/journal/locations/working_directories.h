#pragma once
// Compares the working directories in which the sessions of a run have executed.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns whether the event was appended in another working directory than that of the latest
/// session. A session that recorded no ID is compared by its host and its root.
bool was_elsewhere(const RunState& state, Sequence event);

/// Returns "host:/project/root" for the session that appended this event.
std::string directory_text(const RunState& state, Sequence event);

/// For the fold: appends the latest session to RunState::directories and RunState::places.
void note_directory(RunState& state);

}  // namespace runbook
