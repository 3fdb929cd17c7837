#pragma once
// Detects changes to files and directories.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "engine/base/fs/change_stamp.h"

namespace runbook::replay {

struct FileSummary {
  /// Covers names, types, modes, owners and link targets, the content of files up to 64 KiB, and
  /// the size and modification time of larger ones.
  std::string text;
  std::size_t files = 0;
};

class FileStamps {
 public:
  /// Summarizes a path, which need not exist. Follows the path itself if it is a symbolic link, and
  /// skips `.runbook` below it. Returns nullopt if it cannot be read or has over `limit` files.
  std::optional<FileSummary> summarize(const std::string& path, std::size_t limit);

 private:
  struct Content {
    std::optional<ChangeStamp> stamp{};
    std::string hash;
  };
  bool add(const std::string& path, bool follows, std::size_t limit, FileSummary& summary);
  bool add_entries(const std::string& directory, std::size_t limit, FileSummary& summary);
  bool add_content(const std::string& path, const struct stat& status, FileSummary& summary);

  std::map<std::string, Content> contents_;
};

/// Returns whether the path leads through a symbolic link, so that its files have other names too.
bool has_alias(const std::string& path);

}  // namespace runbook::replay
