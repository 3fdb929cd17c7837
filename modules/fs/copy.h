#pragma once
// Copies files and folders; call it on the blocking pool.

#include <sys/types.h>

#include <filesystem>

namespace runbook::files {

/// Copies a file or a directory, and follows a link that is `from` or `to`. Other files in the
/// destination stay. `parents` creates missing directories. Throws Error: file_not_found or
/// file_unreadable for the source; file_unwritable, also if both paths are links; or option_invalid
/// if the destination is the source or is inside it.
void copy_path(const std::filesystem::path& from, const std::filesystem::path& to, bool parents);

/// Returns the mode of a copy that replaces a file. The file never becomes more readable or
/// writable, and takes the source's execute bits for each class of users that may read it.
mode_t mode_of_replacement(mode_t source, mode_t old);
/// Throws Error(option_invalid) if `to` is the directory `from` or is inside it.
void refuse_copy_into_itself(const std::filesystem::path& from, const std::filesystem::path& to);
/// Throws Error(file_unwritable) for a copy from a link to another. `to` may be a copy of the link
/// itself, and following it would then overwrite the current or previous target of `from`.
[[noreturn]] void refuse_two_links(const std::filesystem::path& from,
                                   const std::filesystem::path& to);

}  // namespace runbook::files
