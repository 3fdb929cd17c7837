#pragma once
// The copies of project files that a cluster job keeps in its run's directory, with which they
// travel through the database. Each copy is a self-contained file, so every upload is consistent.

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace runbook {

class SharedStore;

/// In a run's directory: the prefix of the copies, and that of the markers of generated keys that
/// have not been downloaded. A marker contains the name of its key.
inline constexpr std::string_view kSavedFilePrefix = "files/saved-";
inline constexpr std::string_view kKeyMarkerPrefix = "files/undownloaded-key-";
/// The prefix of the saved edits; see engine/files/edits/saved_edits.h.
inline constexpr std::string_view kEditSetPrefix = "files/edits-";

struct SavedFile {
  enum class Type : char { absent = '-', file = 'f', link = 'l', directory = 'd' };  // stored

  std::string name{};  ///< relative to the project
  Type type = Type::absent;
  int mode = 0;
  std::string content{};  ///< of a link: its target; of a directory: its entries, as "/a/b/"
  bool is_key = false;
  std::string archive{};  ///< the hash of the project files that the job started with

  bool has_content() const { return type == Type::file || type == Type::link; }
  /// Returns the path of this key's marker in the run's directory.
  std::string key_marker() const;
  std::string encode() const;
  /// Throws Error(journal_corrupt).
  static SavedFile decode(std::string_view bytes);
  /// Throws Error(file_unwritable) or filesystem_error. REQUIRES: the type is not `absent`.
  void write_to(const std::filesystem::path& root) const;
};

using SavedFiles = std::map<std::string, SavedFile>;  ///< by name

/// Reads a run's copies into memory. Throws Error(state_key_missing | journal_corrupt).
SavedFiles load_saved_files(SharedStore& store, const std::string& run);

/// Returns the name after resolving the links in its directory; nullopt if that leaves `root`.
std::optional<std::string> resolved_name(const std::filesystem::path& root,
                                         const std::filesystem::path& name);

}  // namespace runbook
