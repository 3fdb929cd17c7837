#pragma once
// Reads a checkout's HEAD, branches and tags from the files in .git, which is fast enough to do for
// every command. For the reftable format, it runs git after each change, and throws as run_git().

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/fs/file.h"
#include "engine/journal/locations/left_files.h"

namespace runbook {

/// Returns the text if it is a full object ID, and otherwise an empty string.
std::string commit_or_empty(const std::string& text);

inline constexpr std::string_view kTagPrefix = "refs/tags/";
inline constexpr std::string_view kBranchPrefix = "refs/heads/";

/// Git replaces its files by a rename, so an open descriptor keeps the earlier content without a
/// copy.
class HeldGitFile {
 public:
  HeldGitFile() = default;
  explicit HeldGitFile(std::filesystem::path path);

  /// Returns -1 if the file did not exist.
  int descriptor() const { return file_.get(); }
  bool was_replaced() const;

 private:
  std::filesystem::path path_;
  FileDescriptor file_;
};

class GitRefs {
 public:
  /// Object IDs by full name, such as "refs/tags/v1". A deleted ref has an empty ID.
  using Values = std::map<std::string, std::string>;

  /// Finds the repository that contains `directory`.
  explicit GitRefs(const std::filesystem::path& directory);

  /// The directory with HEAD and the index, and the one that all worktrees share.
  const std::filesystem::path& own_directory() const { return own_; }
  const std::filesystem::path& common_directory() const { return common_; }
  /// Returns the object ID of "HEAD" or of a full name; empty if there is none.
  std::string resolve(const std::string& name) const;
  /// Returns the full name of the checked-out branch; empty if HEAD is detached.
  std::string current_branch() const;
  bool is_shallow() const { return link_status(common_, "shallow").st_mode != 0; }
  HeldGitFile hold_index() const;
  /// Returns the changes of refs and of the current branch since the previous call; none at the
  /// first call.
  GitChanges take_changes();
  /// Returns the commit that HEAD had at the last take_changes().
  std::string known_head() const { return known_.contains("HEAD") ? known_.at("HEAD") : ""; }
  /// Sets `is_fetched` for the refs whose value the latest `git fetch` has received.
  void mark_fetched(GitChanges& changes) const;

 private:
  /// Opens the file only if it has changed, because an open counts for the running commands.
  const std::string& head_line() const;
  void read_loose_refs(const std::string& directory, Values& refs);
  void add_repacked_refs();
  /// Returns all refs, HEAD and kCurrentBranch; none if git cannot read the repository.
  const Values& reftable_refs() const;

  std::filesystem::path tree_;
  bool has_reftable_ = false;
  mutable std::string table_names_;  ///< of the tables that `table_refs_` was read from
  mutable Values table_refs_;
  mutable std::string head_line_;
  mutable std::optional<ChangeStamp> head_stamp_;
  std::filesystem::path own_, common_;  ///< they differ in a worktree; empty without a repository
  Values known_;        ///< HEAD, the current branch, and the loose and repacked refs
  HeldGitFile packed_;  ///< opened by the first take_changes()
  std::map<std::string, std::optional<ChangeStamp>> directories_;
};

}  // namespace runbook
