#pragma once
// The records of project files that steps have written or removed. Each is a value.recorded event
// whose key is the path relative to the project. None of them counts as progress of a scope.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the files that have a recorded state, sorted.
std::vector<std::string> recorded_files(const RunState& state);
bool are_files_unverified(const RunState& state);

struct LeftFile {
  std::vector<std::string> steps;  ///< that changed it and will not do so again, in their order
  bool is_probed = false;          ///< a probe found a change, which has no step
  bool is_created = false;         ///< a command that `creates` it is skipped if it exists
  bool is_state = false;           ///< see Call::record_state_file()
};

/// Returns the files that a resume with these --rerun steps would not, or might not, write again.
std::map<std::string, LeftFile> left_files(const RunState& state,
                                           const std::vector<std::string>& rerun);

/// Decides whether a resume needs the edits of a call whose step has not finished.
enum class EditingCall : std::uint8_t {
  once,        ///< it does, unless the call has failed
  idempotent,  ///< it does: the command has succeeded, and a new attempt may skip it
  repeated,    ///< it does not: a new attempt makes the call again
};

/// Returns the record that the step's present call has made these sets of edits. The sets are
/// private (engine/files/saved_edits.h). Append it with the step's path.
event::ValueRecorded edits_event(const RunState& state, std::string_view step, EditingCall call,
                                 std::uint32_t first, std::uint32_t last);

struct RecordedEdits {
  std::set<std::uint32_t> kept;  ///< the sets that a resume does not make again
  std::uint32_t last = 0;        ///< the highest number of a set
};
RecordedEdits recorded_edits(const RunState& state, const std::vector<std::string>& rerun);

}  // namespace runbook
