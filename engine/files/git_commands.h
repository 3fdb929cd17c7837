#pragma once
// The Git commands that messages suggest. runbook never runs them. They work in the present
// directory.

#include <filesystem>
#include <string>
#include <vector>

namespace runbook {

/// Returns `git` with these arguments, quoted for a shell, to be executed in `directory`.
std::string git_command_text(const std::filesystem::path& directory,
                             const std::vector<std::string>& arguments);
/// Returns the command that checks out a commit, on a local branch if one is at that commit. Runs
/// git.
std::string switch_command_text(const std::filesystem::path& root, const std::string& commit);

struct UncommittedFiles {
  std::vector<std::string> names;
  std::string revert_command;  ///< empty without names, or without a repository
};
/// Selects the files that differ from the commit. Runs git, and throws Error if that fails.
UncommittedFiles uncommitted_files(const std::filesystem::path& root,
                                   const std::vector<std::string>& names);

}  // namespace runbook
