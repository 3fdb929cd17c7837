#pragma once
// Asks git about a checkout. These functions block, and are thread-safe.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "engine/io/process/process.h"

namespace runbook {

/// Runs a read-only command for at most 30 seconds. Returns nullopt if git is not installed.
/// `index` is the descriptor of an index file to use instead of the repository's.
std::optional<ProcessResult> run_git(const std::filesystem::path& directory,
                                     const std::vector<std::string>& arguments, int index = -1);
/// Returns whether the command exits with status 0.
bool git_succeeds(const std::filesystem::path& directory,
                  const std::vector<std::string>& arguments);
/// Returns whether Git tracks the file, and it has no uncommitted change.
bool is_committed_file(const std::filesystem::path& path);

}  // namespace runbook
