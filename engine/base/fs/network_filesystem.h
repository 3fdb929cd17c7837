#pragma once
// Filesystems that several machines may write to: SQLite's shared memory is not shared there.

#include <filesystem>
#include <string>

namespace runbook {

/// Returns the name of the network filesystem that the path lies on ("nfs", "smb", "fuse.sshfs"),
/// or will lie on once it is made; empty if it is a local one. A FUSE filesystem counts as a
/// network's unless it is known to be local. To tell, this reads the table of mounts, and fails as
/// read_file() does.
std::string network_filesystem(const std::filesystem::path& path);

/// Returns a warning if this existing directory is shared by Docker Desktop, or else an empty
/// string.
std::string unreliable_locks_warning(const std::filesystem::path& directory);

}  // namespace runbook
