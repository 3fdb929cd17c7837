#pragma once
// Names the files of a project.

#include <filesystem>
#include <string>

namespace runbook {

struct ProjectPaths {
  std::filesystem::path root;
  std::filesystem::path runs;  ///< has the temporary files of runs; may be empty

  /// Returns the path relative to the root; an empty string if it is outside, or is runbook's own.
  /// An absolute path may reach the project through a symbolic link.
  std::string name_of(const std::filesystem::path& path) const;
};

}  // namespace runbook
