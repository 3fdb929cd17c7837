#pragma once
// The Git commands that messages suggest. runbook never runs them. They work in the present
// directory.

#include <filesystem>
#include <string>
#include <vector>

#include "engine/files/edits/saved_edits.h"

namespace runbook {

/// Returns `git` with these arguments, quoted for a shell, to be executed in `directory`.
std::string git_command_text(const std::filesystem::path& directory,
                             const std::vector<std::string>& arguments);
/// Returns the command that checks out a commit, on a local branch if one is at that commit. Runs
/// git. If `wanted` is the full name of a branch, no other one is chosen.
std::string switch_command_text(const std::filesystem::path& root, const std::string& commit,
                                const std::string& wanted = {});

struct UncommittedFiles {
  std::vector<std::string> names;
  /// Omits the files that were already modified before the run. Empty without a repository.
  std::string revert_command;
};
/// Selects the files that differ from the commit. Runs git, and throws Error if that fails.
UncommittedFiles uncommitted_files(const std::filesystem::path& root, const EditedFiles& edited);

}  // namespace runbook
