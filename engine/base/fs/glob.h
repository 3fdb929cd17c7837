#pragma once
// Matches a pattern against a tree of files: the disk, or the files that a dry run simulates.
// glob(3) is not used, because it lacks **.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct GlobTree {
  enum class Type : std::uint8_t { absent, directory, other };

  /// Returns the names in a directory; none if the path is not a directory.
  std::function<std::vector<std::string>(const std::filesystem::path&)> names;
  std::function<Type(const std::filesystem::path&, bool follows_link)> type;
};

/// Returns what glob_files() would if the disk held this tree. Throws what its functions throw.
std::vector<std::string> glob_in(const GlobTree& tree, const std::filesystem::path& root,
                                 std::string_view pattern);

}  // namespace runbook
