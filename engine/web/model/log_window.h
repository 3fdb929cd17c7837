#pragma once
// Reads a bounded part of a log, in constant time for any file size.

#include <cstdint>
#include <filesystem>
#include <string>

#include "engine/store/store.h"

namespace runbook::web {

struct LogWindow {
  std::uint64_t from = 0, to = 0;  ///< the byte offsets of `lines`
  std::string lines;               ///< whole lines, unless one line fills the window
  std::string partial;             ///< the log's last line, if it has no newline yet
};

inline constexpr std::uint64_t kLogWindowBytes = 64U << 10U;

/// Returns the last window between the offsets. `before` 0 means the end of the log. Reads from a
/// shared store if that has more than the local `file`. A missing log is empty. Throws
/// Error(file_unreadable), and as the store does.
LogWindow read_log_window(Store& store, const std::string& run, const std::filesystem::path& file,
                          std::uint64_t after, std::uint64_t before);

}  // namespace runbook::web
