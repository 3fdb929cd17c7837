#pragma once
// The files whose changes are no corrections.

#include <filesystem>
#include <set>
#include <string>

#include "engine/base/secrets/secret.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns whether the whole content of a file is a secret that the recipe declares.
bool is_secret_file(const SecretVault& vault, const std::filesystem::path& path);

/// Returns the canonical paths of the files that a process has open only for writing, as a log, or
/// that a service of the run can write. Processes of other users are not seen.
std::set<std::string> find_written_files(const std::string& run);

/// Returns whether the file's path appears in a manual step that was open after this event.
bool is_named_by_manual_step(const RunState& state, const std::filesystem::path& root,
                             const std::string& file, Sequence since);

/// Returns whether a directory belongs to Git, or holds a cache or installed dependencies.
bool is_tool_directory(const std::filesystem::path& directory);

}  // namespace runbook
