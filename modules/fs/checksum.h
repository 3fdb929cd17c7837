#pragma once
// Checksums of files. They are computed in slices on the blocking pool, so a call can be cancelled
// and other calls get their turn.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "engine/base/numbers/sha256_stream.h"
#include "engine/module/module.h"

namespace runbook::files {

struct Checksum {
  std::string sha256;
  std::optional<std::uint64_t> size;  ///< unknown for a download in a dry run
};

/// Adds an open file to `hash` from its beginning, and returns its size. Throws Cancelled and
/// Error(file_unreadable), which names `path`.
Task<std::uint64_t> hash_open_file(Call& call, int fd, std::filesystem::path path,
                                   Sha256Stream& hash);

/// Returns the checksum of a regular file, which in a dry run includes simulated changes. Throws
/// Cancelled and Error(file_not_found | file_unreadable). Abandons the step if a dry run cannot
/// know the content.
Task<Checksum> current_checksum(Call& call, std::filesystem::path path);

}  // namespace runbook::files
