#pragma once
// The versions of a checkout's files, compared with its commit. It runs git, and throws Error if
// that fails.

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "engine/files/git/tracked_files.h"

namespace runbook {

/// By path, as in TrackedFiles: the blob ID, followed by "x" for an executable file.
using SourceVersions = std::map<std::string, std::string>;

/// Lists a commit with its submodules. Returns null if the repository lacks it, and no files for
/// an empty commit ID. The latest listing is shared.
std::shared_ptr<const SourceVersions> list_commit(const std::filesystem::path& root,
                                                  const std::string& commit);
/// Returns the entry of `versions`, or an empty string.
const std::string& version_in(const SourceVersions& versions, const std::string& name);
/// Hashes a file. Returns an empty string if there is none.
std::string read_source_version(const std::filesystem::path& path);

class Checkout {
 public:
  /// Outside a repository, it has no files.
  explicit Checkout(std::filesystem::path root);
  /// Takes `files` as committed and tracked, and never runs git.
  Checkout(std::filesystem::path root, std::string commit,
           std::shared_ptr<const SourceVersions> files);

  /// Returns whether git has listed its files.
  bool has_repository() const { return has_repository_; }
  const std::string& commit() const { return commit_; }
  const SourceVersions& committed() const { return *committed_; }
  const TrackedFiles& tracked() const { return tracked_; }
  /// Returns the present version. Reads the file only if Git does not show it to be unmodified.
  std::string version_of(const std::string& name) const;

 private:
  std::filesystem::path root_;
  std::string commit_;
  TrackedFiles tracked_;
  std::shared_ptr<const SourceVersions> committed_;
  bool has_repository_ = false;
};

}  // namespace runbook
