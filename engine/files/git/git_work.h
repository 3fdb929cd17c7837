#pragma once
// Finds the uncommitted work that saved edits do not cover: staged changes, and edits in submodules
// that a session has initialized. Paths are relative to the work tree `top`. The functions that run
// git throw Error(file_unreadable).

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/secrets/secret.h"
#include "engine/journal/locations/left_files.h"

namespace runbook {

/// Versions by the names of GitChanges, such as "staged VERSION".
using GitWork = std::map<std::string, std::string>;

/// The path of a submodule that the session has initialized follows. Its version is its commit.
inline constexpr std::string_view kSubmoduleCommitPrefix = "initialized ";

/// Lists the entries of the index that differ from the commit. `index` is as in run_git().
GitWork staged_work(const std::filesystem::path& top, const std::string& commit, int index = -1);
/// Lists all entries of the index in the same form.
GitWork index_entries(const std::filesystem::path& top);

/// Returns the paths of the submodules that are not checked out, also nested ones. Does not run
/// git.
std::vector<std::string> uninitialized_submodules(const std::filesystem::path& top);
bool is_initialized_submodule(const std::filesystem::path& directory);
/// Lists the commits and the modified tracked files of these submodules.
GitWork submodule_edits(const std::filesystem::path& top,
                        const std::vector<std::string>& submodules);

/// Returns the form that the journal stores, because a file may contain a secret.
std::string work_fingerprint(const SecretVault& vault, const std::string& version);
/// Returns the differences, with fingerprints. Throws Error(file_too_large) above 2,000 files.
GitChanges changed_work(const SecretVault& vault, const GitWork& before, const GitWork& after);

}  // namespace runbook
