#pragma once
// The facts that tell a project directory from a copy of it.

#include <filesystem>
#include <string>
#include <string_view>

namespace runbook {

/// Holds a random ID. The path is relative to the project.
inline constexpr const char* kDirectoryIdFile = ".runbook/working-directory";

struct InodeIdentity {
  std::string text;
  bool has_birth_time = false;
};

/// Returns the inode and the birth time, since file systems reuse inodes. Without birth times a
/// file has its change time instead; that of a directory changes with every entry. The device
/// number is left out, because it can change at a reboot.
InodeIdentity inode_identity(const std::filesystem::path& path);
/// Returns an empty string if the file is missing or unreadable.
std::string read_id_file(const std::filesystem::path& file);

/// Hashes `machine`, the content of kDirectoryIdFile, and the inodes of that file and of the root.
std::string directory_id(const std::filesystem::path& root, std::string_view machine,
                         std::string_view random);
/// Returns an ID that is equal in all containers that mount the directory, until the next boot.
/// It is empty without a boot ID, and for a directory of a container's image.
std::string boot_directory_id(const std::filesystem::path& root);

}  // namespace runbook
