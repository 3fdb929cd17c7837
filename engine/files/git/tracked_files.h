#pragma once
// Lists the files whose edits a run saves: those that Git tracks, or those of a job's archive.

#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/files/git/git_index.h"

namespace runbook {

/// In the working directory of a cluster job: the names of its archive's files, each ended by NUL.
inline constexpr const char* kInstalledNamesFile = ".runbook/installed-names";

/// An index, compared with the files on disk. Use one for a single check, from one thread.
class TrackedFiles {
 public:
  explicit TrackedFiles(std::shared_ptr<const GitIndex> index = std::make_shared<const GitIndex>())
      : index_(std::move(index)) {}

  const GitIndex::Files& files() const { return index_->files; }
  const std::set<std::string>& directories() const { return index_->directories; }
  bool contains(const std::string& name) const { return files().contains(name); }
  bool empty() const { return files().empty(); }

  /// Returns whether the file, which has this status, matches its entry. Reads it or runs git only
  /// if the status does not show that. Throws Error if git fails.
  bool is_unmodified(const GitIndex::Files::value_type& file, const struct stat& status) const;
  /// Returns the blob ID of such a file; an empty string if the file has to be read.
  std::string unmodified_id(const std::string& name) const;
  /// Returns whether the file is absent because a sparse checkout omits it.
  bool is_omitted(const std::string& name) const;

 private:
  std::shared_ptr<const GitIndex> index_;
  mutable std::size_t hashed_bytes_ = 0;
  mutable std::optional<std::set<std::string>> modified_;
};

/// Returns the top of the checkout that contains `directory`; an empty path if there is none.
std::filesystem::path git_work_tree(std::filesystem::path directory);

/// Converts a name that is relative to the top of the checkout into one of TrackedFiles.
std::string name_from_root(const std::filesystem::path& root, const std::filesystem::path& top,
                           std::string name);
/// Adds the name and the directories above it, including "" for the root.
void add_with_parents(std::set<std::string>& names, std::string_view name);
/// Returns whether directories of this name hold only downloads or runbook's state.
bool is_cache_directory(std::string_view name);

/// Lists the whole checkout, with its submodules. Returns no files outside a checkout, or without
/// git. Throws Error if git fails. Thread-safe.
TrackedFiles list_tracked_files(const std::filesystem::path& root);
/// Reads kInstalledNamesFile. Throws as read_file() does.
TrackedFiles list_installed_files(const std::filesystem::path& root);
/// Lists the checkout without the files that Git ignores, or a job's directory without the usual
/// caches. Throws Error or std::filesystem::filesystem_error.
std::vector<std::string> list_present_files(const std::filesystem::path& root, bool is_job);

/// Returns the output of run_git(). It is empty if git is not installed, or if `.git` only marks
/// the project's root. Throws Error(file_unreadable) if the command fails.
std::string git_output(const std::filesystem::path& directory,
                       const std::vector<std::string>& arguments, int index = -1);
/// Removes the first field of such output, with its separator, and returns it.
std::string_view take_git_field(std::string_view& output, char separator);

}  // namespace runbook
