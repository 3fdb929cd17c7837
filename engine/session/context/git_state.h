#pragma once
// Reads the state of the Git repository that contains a project. A failure means "unknown".

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/io/loop.h"
#include "engine/journal/records/session_context.h"

namespace runbook {

inline constexpr std::chrono::milliseconds kGitTimeLimit{5000};

/// Returns only the commit, from the files in .git. Starts no process.
GitState read_git_head(const std::filesystem::path& root);

/// Returns the commit and the modified tracked files, from `git status`, which takes no lock.
/// Returns read_git_head() if that fails, exceeds `limit` or is cancelled.
/// `modified` receives all those files, relative to the top of the checkout.
Task<GitState> inspect_git(Loop& loop, std::filesystem::path root, std::chrono::milliseconds limit,
                           CancelPtr cancel, std::vector<std::string>* modified = nullptr);
/// Does the same outside an event loop.
GitState inspect_git(const std::filesystem::path& root,
                     std::vector<std::string>* modified = nullptr);

}  // namespace runbook
