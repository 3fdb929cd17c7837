#pragma once
// The indexes of a checkout and its submodules. A process lists them once, and again after one has
// changed. Names are relative to the project, and may start with "..". The functions are
// thread-safe, and throw Error if git fails.

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/fs/change_stamp.h"

namespace runbook {

struct IndexEntry {
  std::string id{};  ///< of the blob; empty if Git does not compare the file with it
  std::uint32_t mode = 0;
  bool may_be_omitted = false;  ///< by a sparse checkout
  /// The status that the file had with that content. Each is 0 if it is unknown or proves nothing.
  std::uint32_t size = 0, inode = 0;
  std::int64_t change_time = 0;
};

/// The files from which a shared listing was made.
class ListingStamps {
 public:
  /// Call it before Git reads the file, which need not exist.
  void add(const std::filesystem::path& file);
  bool is_current() const;

 private:
  std::vector<std::pair<std::filesystem::path, std::optional<ChangeStamp>>> stamps_;
};

struct GitIndex {
  using Files = std::map<std::string, IndexEntry>;

  std::filesystem::path root{};
  Files files{};
  std::set<std::string> directories{""};  ///< those that contain the files at any depth
  ListingStamps stamps{};

  void add(std::string name, IndexEntry entry);
};

/// Never returns null. The index has no files outside a checkout, or without git.
std::shared_ptr<const GitIndex> shared_git_index(const std::filesystem::path& root);
/// Lets Git compare all files with the index. Returns those that differ, or that it skips.
std::set<std::string> list_modified_files(const std::filesystem::path& root);

}  // namespace runbook
