#pragma once
// Chooses the directories in which the reads of commands are observed.

#include <filesystem>
#include <string>
#include <vector>

namespace runbook {

struct SourceDirectories {
  std::vector<std::string> names{};  ///< relative to the root, as in TrackedFiles
  std::string problem{};             ///< why directories with tracked files are missing
};

/// Returns all directories of a small checkout, and those with tracked files of a large one or a
/// job. Without Git, returns the first 1,000 directories of the project.
SourceDirectories find_source_directories(const std::filesystem::path& root);

}  // namespace runbook
