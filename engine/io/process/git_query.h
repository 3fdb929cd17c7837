#pragma once
// Asks git about a checkout. These functions block, and are thread-safe.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "engine/io/process/process.h"

namespace runbook {

/// Returns a read-only command that takes no lock, runs for at most 30 seconds, and ignores the
/// variables that select another repository. `index` is the descriptor of an index file to use
/// instead of the repository's.
ProcessSpec git_query_command(const std::filesystem::path& directory,
                              const std::vector<std::string>& arguments, int index = -1);
/// Runs that command. Returns nullopt if git is not installed.
std::optional<ProcessResult> run_git(const std::filesystem::path& directory,
                                     const std::vector<std::string>& arguments, int index = -1);
/// Returns whether the command exits with status 0.
bool git_succeeds(const std::filesystem::path& directory,
                  const std::vector<std::string>& arguments);
/// Returns whether Git tracks the file, and it has no uncommitted change.
bool is_committed_file(const std::filesystem::path& path);

}  // namespace runbook
