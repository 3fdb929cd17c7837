#pragma once
// Finds the files and directories that appear beside tracked files, also those that Git ignores.

#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/fs/change_stamp.h"
#include "engine/files/git/tracked_files.h"

namespace runbook {

class NewPaths {
 public:
  NewPaths(std::filesystem::path root, const TrackedFiles& tracked);

  /// Returns the paths that have appeared since the previous call. Stops looking after 2,000.
  std::vector<std::string> take();

 private:
  std::vector<std::string> read_changed_directories();

  std::filesystem::path root_;
  std::map<std::string, std::optional<ChangeStamp>> directories_;
  std::set<std::string> known_;
  std::size_t found_ = 0;
};

}  // namespace runbook
