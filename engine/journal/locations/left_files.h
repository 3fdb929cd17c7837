#pragma once
// The records of project files that steps have written or removed. Each is a value.recorded event
// whose key is the path relative to the project. None of them counts as progress of a scope.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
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
/// private (engine/files/edits/saved_edits.h). Append it with the step's path.
event::ValueRecorded edits_event(const RunState& state, std::string_view step, EditingCall call,
                                 std::uint32_t first, std::uint32_t last);

struct RecordedEdits {
  std::set<std::uint32_t> kept;                     ///< the sets that a resume does not make again
  std::uint32_t last = 0;                           ///< the highest number of a set
  std::multimap<std::uint32_t, std::string> steps;  ///< that made each kept set
  std::set<std::uint32_t> current;    ///< the sets of steps that no rewind or --rerun has discarded
  std::set<std::uint32_t> elsewhere;  ///< the sets from another directory than the latest session's
};
RecordedEdits recorded_edits(const RunState& state, const std::vector<std::string>& rerun);

// A part of the Git state is named "HEAD", by the full name of a ref, or in one of these ways.
/// The value is the full name of the checked-out branch.
inline constexpr const char* kCurrentBranch = "branch";
/// The value is empty for a shallow clone.
inline constexpr const char* kFullHistory = "history";
/// A path follows. The value is a fingerprint of its index entry, or kStagedDeletion.
inline constexpr std::string_view kStagedPrefix = "staged ";
inline constexpr const char* kStagedDeletion = "deleted";
/// A path in a submodule that the session has initialized follows. The value is its fingerprint.
inline constexpr std::string_view kSubmoduleEditPrefix = "submodule ";

struct GitChange {
  std::string value{};                  ///< empty if that part no longer exists
  std::optional<std::string> before{};  ///< not for the refs and paths
  bool is_fetched = false;              ///< a remote has supplied the value
};
using GitChanges = std::map<std::string, GitChange>;

/// Returns the record that the step's present call has made these changes.
event::ValueRecorded refs_event(const RunState& state, std::string_view step, EditingCall call,
                                const GitChanges& changes);

struct LeftRef {
  std::string id;                   ///< the latest GitChange::value
  std::vector<std::string> steps;   ///< that changed it, in their order
  std::vector<std::string> former;  ///< each GitChange::before, in the same order
  bool is_fetched = false;
};
/// Returns the parts of the Git state that a resume does not set again.
std::map<std::string, LeftRef> left_refs(const RunState& state,
                                         const std::vector<std::string>& rerun);
/// Returns `git_changes` of the JSON status: the refs that each call has changed, oldest first.
Json git_changes_json(const RunState& state);
/// Returns the commits to which calls have moved HEAD, in their order, by session number.
std::map<std::uint32_t, std::vector<std::string>> recorded_heads(const RunState& state);

/// Returns the record that a step has created a path that is neither saved nor compared.
event::ValueRecorded unsaved_path_event(std::string_view path);
/// Returns those paths by step, for the steps that a resume keeps.
std::map<std::string, std::vector<std::string>> unsaved_paths(
    const RunState& state, const std::vector<std::string>& rerun);

}  // namespace runbook
