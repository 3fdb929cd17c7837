#include "engine/files/git/checkout.h"

#include <sys/stat.h>

#include <future>
#include <mutex>
#include <optional>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/files/file_version.h"
#include "engine/files/git/git_refs.h"
#include "engine/io/process/git_query.h"

namespace runbook {
namespace {

struct CommitListing {
  std::filesystem::path root{};
  std::string commit{};
  SourceVersions files{};
  ListingStamps submodules{};
};

/// Lists the repository in `directory`, whose names start with `prefix`. An entry has the form
/// "MODE TYPE ID\tNAME". The path of the top makes Git list all files, relative to the directory.
bool add_commit_files(const std::filesystem::path& directory, const std::string& prefix,
                      const std::string& commit, CommitListing& listing) {
  const std::optional<ProcessResult> result =
      run_git(directory, {"ls-tree", "-r", "-z", commit_or_empty(commit), ":/"});
  if (!result || result->exit != 0 || result->truncated) {
    return false;
  }
  for (std::string_view output = result->out; !output.empty();) {
    const std::string_view mode = take_git_field(output, ' ');
    take_git_field(output, ' ');
    std::string id(take_git_field(output, '\t'));
    std::string name = join_path(prefix, take_git_field(output, '\0'));
    if (mode != "160000") {
      listing.files.emplace_hint(listing.files.end(), std::move(name),
                                 mode == "100755" ? id + "x" : std::move(id));
      continue;
    }
    const std::filesystem::path submodule = listing.root / name;
    listing.submodules.add(submodule / ".git");
    if (git_work_tree(submodule) == submodule && !add_commit_files(submodule, name, id, listing)) {
      return false;
    }
  }
  return true;
}

}  // namespace

std::shared_ptr<const SourceVersions> list_commit(const std::filesystem::path& root,
                                                  const std::string& commit) {
  static std::mutex mutex;
  // Freeing each entry would delay the exit.
  static auto& latest = *new std::shared_ptr<const CommitListing>;
  const std::lock_guard lock(mutex);
  if (!latest || latest->root != root || latest->commit != commit ||
      !latest->submodules.is_current()) {
    CommitListing listing{.root = root, .commit = commit};
    if (!commit.empty() &&
        (git_work_tree(root).empty() || !add_commit_files(root, "", commit, listing))) {
      return nullptr;
    }
    latest = std::make_shared<const CommitListing>(std::move(listing));
  }
  return {latest, &latest->files};
}

const std::string& version_in(const SourceVersions& versions, const std::string& name) {
  static const std::string absent;
  const auto found = versions.find(name);
  return found == versions.end() ? absent : found->second;
}

std::string read_source_version(const std::filesystem::path& path) {
  const FileVersion file = read_snapshot(path).version;
  const bool is_executable = file.type == SavedFile::Type::file && (file.mode & S_IXUSR) != 0;
  return is_executable ? file.id + "x" : file.id;
}

Checkout::Checkout(std::filesystem::path root)
    : root_(std::move(root)), commit_(GitRefs(root_).resolve("HEAD")) {
  // The two listings run concurrently, or in turn if no thread is available.
  auto listing = std::async([this] { return list_commit(root_, commit_); });
  tracked_ = list_tracked_files(root_);
  committed_ = listing.get();
  if (!committed_) {
    throw Error(Code::file_unreadable, "git cannot list the commit " + commit_);
  }
  has_repository_ = !git_work_tree(root_).empty();
}

Checkout::Checkout(std::filesystem::path root, std::string commit,
                   std::shared_ptr<const SourceVersions> files)
    : root_(std::move(root)), commit_(std::move(commit)), committed_(std::move(files)) {
  GitIndex index{.root = root_};
  for (const auto& file : *committed_) {
    index.add(file.first, {});
  }
  tracked_ = TrackedFiles(std::make_shared<const GitIndex>(std::move(index)));
}

// Filters and line endings can give an unmodified file another content than its blob.
std::string Checkout::version_of(const std::string& name) const {
  const std::string staged = tracked_.unmodified_id(name);
  const std::string& committed = version_in(*committed_, name);
  const bool is_committed =
      staged.empty() ? tracked_.is_omitted(name) : committed.starts_with(staged);
  return is_committed ? committed : read_source_version(root_ / name);
}

}  // namespace runbook
