#pragma once
// Compares the working directories in which the sessions of a run have executed.

#include <string>

#include "engine/journal/records/record.h"
#include "engine/journal/run_state.h"

namespace runbook {
namespace records {

/// By the ID that a directory has on one host or container: its ID in an earlier session.
inline constexpr RunRecord<std::string> kSameDirectory{"later sources", "same directory "};

}  // namespace records

/// Returns equal values for the entries of RunState::directories that name one directory.
std::string first_directory_id(const RunState& state, const std::string& id);

/// Returns whether the event was appended in another working directory than that of the latest
/// session. A session that recorded no ID is compared by its host and its root.
bool was_elsewhere(const RunState& state, Sequence event);
/// Like was_elsewhere(), but also true for another container that mounts the same directory. That
/// has its own processes, and its own files outside the project.
bool was_on_other_host(const RunState& state, Sequence event);

/// Returns "host:/project/root" for the session that appended this event.
std::string directory_text(const RunState& state, Sequence event);

/// For the fold: appends the latest session to RunState::directories and RunState::places.
void note_directory(RunState& state);

}  // namespace runbook
