#pragma once
// Learns from inotify which files may have changed, so that a large checkout need not be scanned.

#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "engine/files/inotify.h"

namespace runbook {

class DirectoryWatch {
 public:
  /// Watches the entries of `directories`, which are relative to `root` and need not exist.
  /// REQUIRES: the set contains the parent of each directory, and "" for the root.
  DirectoryWatch(std::filesystem::path root, std::set<std::string> directories);

  /// Returns the paths that have changed since the previous call. Returns nullopt if any may have:
  /// a directory was replaced, or a limit of inotify was reached.
  std::optional<std::set<std::string>> take_changes();

 private:
  void add_watches();

  std::filesystem::path root_;
  std::set<std::string> directories_;
  Inotify inotify_;
  bool is_complete_ = true;  ///< false if a directory cannot be watched
};

}  // namespace runbook
