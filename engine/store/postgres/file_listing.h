#pragma once
// Lists the entries of a run's directory that travel through the database.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "engine/base/fs/change_stamp.h"

namespace runbook::postgres {

/// Frozen numbers of the column file.kind.
enum class FileKind : int {
  removed = 0,
  regular = 1,
  directory = 2,
  link = 3,
  oversized = 4,  ///< an entry that exceeds the limits or cannot be read; its content is not stored
};

/// Not set if the file is too new for its timestamps to show a further change.
using FileStamp = std::optional<ChangeStamp>;

struct ListedFile {
  FileKind kind = FileKind::regular;
  int mode = 0;
  FileStamp stamp{};
};

/// The limits of one entry of files/ or until_end/, and of all entries together.
inline constexpr std::uint64_t kMostEntryBytes = std::uint64_t{64} << 20;
inline constexpr std::size_t kMostEntryFiles = 2'000;
inline constexpr std::uint64_t kMostRunBytes = std::uint64_t{256} << 20;

/// Returns the files by their paths relative to `folder`. Entries that exceed a limit are added to
/// `oversized`; those in that set are listed without their content. Throws Error(file_unreadable).
std::map<std::string, ListedFile> list_run_files(const std::filesystem::path& folder,
                                                 std::set<std::string>& oversized);

/// Returns false for the marker files, which cannot hold a secret, and for traces that their
/// writer has protected.
bool is_confidential(std::string_view name);

}  // namespace runbook::postgres
