#pragma once
// inotify does not name a reader. So that `runbook list` in another terminal does not count as a
// running step's read, runbook announces each of its own reads to the sessions that observe the
// project. An announcement is an open, unlinked file in the state directory, whose creation and
// closing those sessions receive in order with the read. If it fails, the read only counts too.

#include <sys/stat.h>

#include <filesystem>
#include <string>
#include <string_view>

#include "engine/base/fs/file.h"

namespace runbook {

/// Enables announcements in this process, unless a step has started it. Only the first directory
/// that exists is used.
void announce_reads_in(const std::filesystem::path& state_directory);
/// Asks other processes for announcements until the result is closed, and ends those of this one.
FileDescriptor request_announcements(const std::filesystem::path& state_directory);

/// Announces one read of a file, or one listing of a directory. Keep the result until that has
/// been closed. Thread-safe.
[[nodiscard]] FileDescriptor announce_read(const std::filesystem::path& path);

bool is_announcement(std::string_view name);
/// Returns how the names of the announcements for the file with this status begin. It ends
/// with their last hyphen.
std::string announcement_prefix(const struct stat& status);

}  // namespace runbook
