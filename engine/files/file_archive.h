#pragma once
// The project files of a submitted run, and their stored form: CBOR, compressed with zlib and
// encrypted with the team key.

#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/state_keys.h"

namespace runbook {

inline constexpr std::size_t kMostArchiveBytes = std::size_t{64} << 20;
inline constexpr std::size_t kMostArchiveFiles = 20'000;

struct ArchivedFile {
  enum class Type { regular = 0, executable = 1, link = 2 };  // stored numbers
  Type type = Type::regular;
  std::string content;  ///< of a link: its target
  bool operator==(const ArchivedFile&) const = default;
};

/// By path, relative to the project root.
using FileArchive = std::map<std::string, ArchivedFile>;

/// Returns nullopt unless the path is a file or a symbolic link. Throws Error(file_unreadable |
/// file_too_large).
std::optional<ArchivedFile> read_archived_file(const std::filesystem::path& path);

/// Returns equal bytes for equal files.
std::string pack_archive(const FileArchive& files);
/// Throws Error(journal_corrupt), also if a path could lead out of the project.
FileArchive unpack_archive(std::string_view packed);

std::string encrypt_archive(const StateKeys& keys, std::string_view packed);
class Store;
/// Reads the blob with this hash. Throws Error(state_key_missing | journal_corrupt).
FileArchive load_archive(Store& store, const std::string& blob);

/// Returns "added", "changed" or "removed" for each path that differs.
std::map<std::string, std::string_view> archive_changes(const FileArchive& before,
                                                        const FileArchive& after);

}  // namespace runbook
