#pragma once
// Identifies the content of one file, so that it can be compared with Git's index and with the same
// file in another checkout.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "engine/store/saved_files.h"

namespace runbook {

inline constexpr std::uint64_t kMostEditedFileBytes = std::uint64_t{16} << 20;

struct FileVersion {
  SavedFile::Type type = SavedFile::Type::absent;
  int mode = 0;
  std::string id{};  ///< git_blob_id() of a file or of a link's target; empty if it is unreadable

  bool has_same_content(const FileVersion& other) const {
    return type == other.type && id == other.id;
  }
  bool operator==(const FileVersion&) const = default;
};

struct FileSnapshot {
  FileVersion version{};
  /// Not set for a file that is unreadable or exceeds kMostEditedFileBytes.
  std::optional<std::string> content = std::string();
};

/// Does not follow a link, and does not read the entries of a directory. Throws no Error.
FileSnapshot read_snapshot(const std::filesystem::path& path);

}  // namespace runbook
