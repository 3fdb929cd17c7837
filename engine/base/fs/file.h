#pragma once
// Files that the engine reads and writes. What it writes is private, and whole even after a power
// failure. Errors name the path and what the system said.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

/// A file can change again within this time without getting a new timestamp.
inline constexpr int kTimestampGranularityMs = 20;

/// Owns a file descriptor and closes it. Open it with O_CLOEXEC: no child process may inherit it.
class FileDescriptor {
 public:
  FileDescriptor() = default;
  explicit FileDescriptor(int fd) : fd_(fd) {}
  FileDescriptor(FileDescriptor&& other) noexcept : fd_(other.release()) {}
  FileDescriptor& operator=(FileDescriptor&& other) noexcept;
  FileDescriptor(const FileDescriptor&) = delete;
  FileDescriptor& operator=(const FileDescriptor&) = delete;
  ~FileDescriptor() { reset(); }
  int get() const { return fd_; }
  bool valid() const { return fd_ >= 0; }
  /// Gives the descriptor up without closing it, and returns it; -1 if there is none.
  int release() noexcept;
  /// Closes the descriptor now.
  void reset() noexcept;

 private:
  int fd_ = -1;
};

/// Returns the whole content. Throws Error(file_not_found | file_unreadable), and
/// Error(file_too_large) if it has more than `limit` bytes.
std::string read_file(const std::filesystem::path& path, std::size_t limit = std::size_t{64} << 20);
/// Writes a file, new or in place of an old one, and gives it `mode`. A link to one is followed.
/// Readers see the old content or the new one, never half of it; the new one is durable when this
/// returns. Throws Error(file_unwritable), also if there is no folder for it. The old file is then
/// untouched, unless only the folder could not be synced: a power failure may take the new one.
void write_file_atomically(const std::filesystem::path& path, std::string_view content,
                           int mode = 0600);
/// Makes a file that was not there, likewise, and returns true. Returns false, and changes nothing,
/// if anything has its name, be it a link to nowhere. Throws Error(file_unwritable): there is no
/// new file, unless only the folder could not be synced.
bool write_new_file(const std::filesystem::path& path, std::string_view content, int mode = 0600);
/// Follows symbolic links at the end of `path`, even to a missing file. A file that is renamed to
/// the result leaves the links intact. Throws Error(file_unwritable).
std::filesystem::path link_target(const std::filesystem::path& path);
/// Makes a rename in the directory durable. Throws Error(file_unwritable).
void sync_directory_entries(const std::filesystem::path& folder);
/// Makes the folder and those above it, for this user alone; one that is there stays as it is.
/// Throws Error(file_unwritable).
void make_private_directory(const std::filesystem::path& path);
/// Returns the files and folders below `root` that match a pattern of * ? [] and ** (any depth),
/// sorted and relative to `root`; none if `root` is no folder. As in a shell, wildcards pass over
/// hidden names, and ** does not follow links. Throws Error(file_unreadable) for a folder that
/// cannot be listed.
std::vector<std::string> glob_files(const std::filesystem::path& root, std::string_view pattern);
/// Returns whether the path is the folder or below it, as written. `folder` must not end with a /.
bool lies_below(const std::filesystem::path& path, const std::filesystem::path& folder);

}  // namespace runbook
