#pragma once
// The records of project files that steps have written or removed. Each is a value.recorded event
// whose key is the path relative to the project. None of them counts as progress of a scope.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// The latest known state of a file: { type, hash, … }. It is in the scope of the run, because a
/// rewind does not change the file.
inline constexpr std::string_view kFileState = "file";
/// In the scope of a step that has changed the file, so it follows a rename and is forgotten by
/// --rerun. The value is { once, creates }: whether a once call did, which another attempt does
/// not repeat, and whether it is the `creates` path of a command.
inline constexpr std::string_view kFileWriter = "file writer";
/// In the scope of the run, without a key. True after a cancel has continued with files that
/// differ: the records then describe another working directory than that of the latest session.
inline constexpr std::string_view kFilesUnverified = "files unverified";
/// In the scope of the run, without a key: by name, the hashes of the Lua files that the latest
/// session could load after the header of its recipe.
inline constexpr std::string_view kLaterSources = "later sources";

/// Returns the recorded state of a file; null if there is none.
const Json* find_file_state(const RunState& state, std::string_view file);
/// Returns the files that have a recorded state, in no particular order.
std::vector<std::string> recorded_files(const RunState& state);
bool are_files_unverified(const RunState& state);

struct LeftFile {
  std::vector<std::string> steps;  ///< that changed it and will not do so again, in their order
  bool is_probed = false;          ///< a probe found a change, which has no step
  bool is_created = false;         ///< a command that `creates` it is skipped if it exists
};

/// Returns the files that a resume with these --rerun steps would not, or might not, write again.
std::map<std::string, LeftFile> left_files(const RunState& state,
                                           const std::vector<std::string>& rerun);

}  // namespace runbook
