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

namespace runbook {

class NewPaths {
 public:
  NewPaths(std::filesystem::path root, const std::set<std::string>& directories);

  /// Returns the paths that have appeared since the previous call. Stops looking after 2,000.
  std::vector<std::string> take();

 private:
  struct Directory {
    std::optional<ChangeStamp> stamp;
    std::vector<std::string> entries;  ///< all that it has had
  };

  std::filesystem::path root_;
  std::map<std::string, Directory> directories_;
  std::size_t found_ = 0;
};

}  // namespace runbook
