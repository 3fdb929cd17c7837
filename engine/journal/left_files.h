#pragma once
// The records of project files that steps have written or removed. Each is a value.recorded event
// whose key is the path relative to the project. None of them counts as progress of a scope.

#include <map>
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
};

/// Returns the files that a resume with these --rerun steps would not, or might not, write again.
std::map<std::string, LeftFile> left_files(const RunState& state,
                                           const std::vector<std::string>& rerun);

}  // namespace runbook
