#pragma once
// Copies files and folders; call it on the blocking pool.

#include <sys/types.h>

#include <filesystem>

namespace runbook::files {

/// Copies a file, a link as a link, or a folder with all in it. Files in the target that the source
/// lacks stay. With `parents` makes missing folders around the target. Throws Error: file_not_found
/// if there is no source; file_unreadable for what cannot be looked at or listed, or is neither
/// file, link nor folder; file_unwritable, effect unknown, if a file cannot be read or written;
/// option_invalid if the target is the source folder or lies in it.
void copy_tree(const std::filesystem::path& from, const std::filesystem::path& to, bool parents);

/// Returns the mode of a copy that replaces a file. The file never becomes more readable or
/// writable, and takes the source's execute bits for each class of users that may read it.
mode_t mode_of_replacement(mode_t source, mode_t old);
/// Throws Error(option_invalid) if `to` is the directory `from` or is inside it.
void refuse_copy_into_itself(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace runbook::files
