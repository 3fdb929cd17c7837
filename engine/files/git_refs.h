#pragma once
// Reads a checkout's HEAD, branches and tags from the files in .git, which is fast enough to do for
// every command. Throws no Error. A repository in the reftable format appears to have no refs.

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "engine/files/change_stamp.h"

namespace runbook {

/// Returns the text if it is a full object ID, and otherwise an empty string.
std::string commit_or_empty(const std::string& text);

class GitRefs {
 public:
  /// Object IDs by full name, such as "refs/tags/v1". A deleted ref has an empty ID.
  using Values = std::map<std::string, std::string>;

  /// Finds the repository that contains `directory`.
  explicit GitRefs(const std::filesystem::path& directory);

  /// Returns the object ID of "HEAD" or of a full name; empty if there is none.
  std::string resolve(const std::string& name) const;
  /// Returns the refs that have changed since the previous call; none at the first call.
  Values take_changes();

 private:
  void read_loose_refs(const std::string& directory, Values& refs);

  std::filesystem::path own_, common_;  ///< they differ in a worktree; empty without a repository
  Values known_;                        ///< HEAD and the loose refs
  std::map<std::string, std::optional<ChangeStamp>> directories_;
};

}  // namespace runbook
