#pragma once
// Shows whether a file or directory has changed, without reading it.

#include <sys/stat.h>

#include <array>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>

#include "engine/base/clock.h"
#include "engine/base/fs/file.h"

namespace runbook {

using ChangeStamp = std::array<std::int64_t, 5>;

/// Returns zeros for a missing file.
inline struct stat link_status(const std::filesystem::path& root, const std::string& name) {
  struct stat status {};
  if (::lstat((root.native() + "/" + name).c_str(), &status) != 0) {
    return {};
  }
  return status;
}

inline constexpr std::int64_t kNanosecondsPerMillisecond = 1'000'000;

inline std::int64_t nanoseconds_since_epoch(const timespec& time) {
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

/// Returns the status change time in nanoseconds.
inline std::int64_t change_time(const struct stat& status) {
  return nanoseconds_since_epoch(status.st_ctim);
}

/// Returns nullopt if the file is so new that another change could leave its timestamps equal.
inline std::optional<ChangeStamp> change_stamp(const struct stat& status) {
  const std::int64_t changed = change_time(status);
  const std::int64_t granularity = status.st_ctim.tv_nsec == 0 ? 2000 : kTimestampGranularityMs;
  if (std::abs(SystemClock().now() - changed / kNanosecondsPerMillisecond) < granularity) {
    return std::nullopt;
  }
  return {{static_cast<std::int64_t>(status.st_ino), status.st_size, status.st_mode, changed,
           nanoseconds_since_epoch(status.st_mtim)}};
}

/// Updates `known`, and returns whether the path may have changed since.
inline bool update_stamp(std::optional<ChangeStamp>& known, const struct stat& status) {
  const std::optional<ChangeStamp> stamp = change_stamp(status);
  const bool is_same = stamp && stamp == known;
  known = stamp;
  return !is_same;
}

}  // namespace runbook
