#pragma once
// Writes and removes files and folders; call it on the blocking pool. Paths are absolute. All can
// be done again, and throw Error(Code::file_unwritable).

#include <filesystem>
#include <string_view>

#include "engine/base/json.h"

namespace runbook::files {

/// The options of fs.write.
struct WriteOptions {
  std::string mode;      ///< "0644"; empty: that of the file it replaces, else creation_mode()
  bool parents = false;  ///< makes missing folders
  bool in_place = false;
  bool has_secret = false;

  /// Returns the mode to request for a new file, if `mode` is empty.
  int new_file_mode() const { return has_secret ? 0600 : 0666; }
};
/// Writes a file whole or not at all. Returns { path, size, changed }; the last is false if the
/// file had this content and mode already. Throws Error(Code::option_invalid) if `mode` is no octal
/// text.
Json write(const std::filesystem::path& path, const std::string& content,
           const WriteOptions& options);
/// Returns the field `changed` that write() would return.
bool would_change(const std::filesystem::path& path, const std::string& content,
                  const std::string& mode);
/// Removes a file, or with `recursive` a folder and all in it. Returns false if there was nothing.
/// A symbolic link is removed itself, even if the path ends in a slash.
/// Throws Error(Code::option_invalid), effect none, for a folder without `recursive`, and for
/// `root` and the folders around it.
bool remove_path(const std::filesystem::path& path, bool recursive,
                 const std::filesystem::path& root);
/// Makes a folder and those around it, if they are missing.
void make_directory(const std::filesystem::path& path);

/// Returns the path without a trailing slash, which would make the system follow a link.
std::filesystem::path without_trailing_slash(const std::filesystem::path& path);
/// Parses the mode option of fs.write. Throws Error(Code::option_invalid).
int parse_mode(std::string_view text);
/// Throws the error of remove_path() if `path` is `root` or contains it.
void refuse_project_removal(const std::filesystem::path& path, const std::filesystem::path& root);
/// Throws the error of remove_path() for a directory without `recursive`.
[[noreturn]] void refuse_directory_removal(const std::filesystem::path& path);

}  // namespace runbook::files
