#pragma once
// Chooses the directories in which the reads of commands are observed.

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

namespace runbook {

struct SourceDirectories {
  std::vector<std::string> names{};  ///< relative to the root, as in TrackedFiles
  std::string problem{};             ///< why directories with tracked files are missing
};

/// Returns the first 200 directories of a checkout, and all that have tracked files. Without Git,
/// returns the first 1,000 directories of the project.
SourceDirectories find_source_directories(const std::filesystem::path& root);
/// Returns a directory that a command has created, and those below it.
std::vector<std::string> find_new_directories(const std::filesystem::path& root,
                                              const std::string& directory, std::size_t limit);

}  // namespace runbook
