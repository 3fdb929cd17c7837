#pragma once
// Chooses the directories in which the reads of commands are observed. Names are relative to the
// project's root, as in TrackedFiles.

#include <sys/stat.h>

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

namespace runbook {

inline constexpr std::size_t kMostSourceDirectories = 10'000;
/// Unlike other tool directories, it is watched: Python reads it instead of the sources.
inline constexpr const char* kPythonCache = "__pycache__";

struct SourceDirectories {
  std::vector<std::string> names{};         ///< the shallowest first
  std::vector<std::string> links{};         ///< those of leads_out_of_checkout()
  std::vector<std::string> repositories{};  ///< the directories that have a `.git`
};

/// Returns the top of the checkout, or the root if the project has no checkout of its own.
std::filesystem::path source_top(const std::filesystem::path& root);
/// Searches the entry `start` and everything below it, except tool directories and `excluded`.
/// Stops when it has found more than kMostSourceDirectories.
SourceDirectories find_source_directories(const std::filesystem::path& root,
                                          const std::string& start, const std::string& excluded);
/// Returns whether a link leads to a regular file or a directory outside source_top().
bool leads_out_of_checkout(const std::filesystem::path& root, const std::string& link);
/// Returns the status of a file, or of a link's target; zeros if it is absent.
struct stat followed_status(const std::filesystem::path& root, const std::string& name);

}  // namespace runbook
