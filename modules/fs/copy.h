#pragma once
// Copies files and folders; call it on the blocking pool.

#include <sys/types.h>

#include <filesystem>

namespace runbook::files {

/// Returns whether a copy follows a link that is its source, or the destination of a regular file.
constexpr bool copy_follows_links(int edition) {
  return edition >= 2;
}

/// One call of fs.copy.
class TreeCopy {
 public:
  explicit TreeCopy(int edition) : follows_links_(copy_follows_links(edition)) {}

  /// Copies a file, a link or a directory. Other files in the destination stay. `parents` creates
  /// missing directories. Throws Error: file_not_found or file_unreadable for the source,
  /// file_unwritable, or option_invalid if the destination is the source or is inside it.
  void copy(const std::filesystem::path& from, const std::filesystem::path& to, bool parents);
  /// Returns a link that a later edition would have followed, or an empty path.
  const std::filesystem::path& unfollowed_link() const { return unfollowed_link_; }

 private:
  std::filesystem::path followed(const std::filesystem::path& path);
  void place(const std::filesystem::path& from, const std::filesystem::path& to, bool parents);
  void place_folder(const std::filesystem::path& from, const std::filesystem::path& to);

  bool follows_links_;
  std::filesystem::path unfollowed_link_;
};

/// Returns the mode of a copy that replaces a file. The file never becomes more readable or
/// writable, and takes the source's execute bits for each class of users that may read it.
mode_t mode_of_replacement(mode_t source, mode_t old);
/// Throws Error(option_invalid) if `to` is the directory `from` or is inside it.
void refuse_copy_into_itself(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace runbook::files
