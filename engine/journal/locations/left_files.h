#pragma once
// The records of project files that steps have written or removed. Each is a value.recorded event
// whose key is the path relative to the project. None of them counts as progress of a scope.

#include <cstddef>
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
/// Such a path is compared with its latest recorded state, whichever step left that.
bool is_in_left_file(const std::map<std::string, LeftFile>& left, std::string_view name);

/// Lists the project files that these steps wrote, and would write again if they started over. One
/// of them may be a backup from before the run's changes.
std::string rewritten_files(const RunState& state, const std::vector<std::string>& forgotten,
                            std::size_t most_named = 3);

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
  std::set<std::uint32_t> kept;                     ///< the sets that a resume does not make again
  std::uint32_t last = 0;                           ///< the highest number of a set
  std::multimap<std::uint32_t, std::string> steps;  ///< that made each kept set
};
RecordedEdits recorded_edits(const RunState& state, const std::vector<std::string>& rerun);

/// Returns the record that the step's present call has set these Git refs to these object IDs.
event::ValueRecorded refs_event(const RunState& state, std::string_view step, EditingCall call,
                                const std::map<std::string, std::string>& refs);

struct LeftRef {
  std::string id;                  ///< empty if the run has deleted the ref
  std::vector<std::string> steps;  ///< that changed it, in their order
};
/// Returns the refs that a resume does not set again, by "HEAD" or their full name.
std::map<std::string, LeftRef> left_refs(const RunState& state,
                                         const std::vector<std::string>& rerun);

/// Returns the record that a step has created a path that is neither saved nor compared.
event::ValueRecorded unsaved_path_event(std::string_view path);
/// Returns those paths by step, for the steps that a resume keeps.
std::map<std::string, std::vector<std::string>> unsaved_paths(
    const RunState& state, const std::vector<std::string>& rerun);

}  // namespace runbook
