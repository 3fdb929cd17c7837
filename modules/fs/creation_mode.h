#pragma once
// The permissions of a new file or directory, as open(2) and mkdir(2) choose them.

#include <filesystem>

namespace runbook::files {

/// Returns what the directory's default ACL, or else the umask, leaves of `requested`. Missing
/// directories count as created, so they inherit the default ACL.
int creation_mode(const std::filesystem::path& path, int requested);

}  // namespace runbook::files
