#include "engine/files/git/checkout.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstddef>
#include <future>
#include <sstream>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/path.h"
#include "engine/files/file_version.h"
#include "engine/files/git/git_refs.h"
#include "engine/io/process/git_query.h"

namespace runbook {
namespace {

/// Lists the repository in `top / prefix`. An entry has the form "MODE TYPE ID\tNAME".
bool add_commit_files(const std::filesystem::path& root, const std::filesystem::path& top,
                      const std::string& prefix, const std::string& commit, SourceVersions& files) {
  const std::optional<ProcessResult> result =
      run_git(top / prefix, {"ls-tree", "-r", "-z", "--full-tree", commit_or_empty(commit)});
  if (!result || result->exit != 0 || result->truncated) {
    return false;
  }
  std::istringstream listing(result->out);
  for (std::string entry; std::getline(listing, entry, '\0');) {
    const std::size_t tab = entry.find('\t');
    const std::size_t start = entry.rfind(' ', tab) + 1;
    const std::string id = entry.substr(start, tab - start);
    std::string name = join_path(prefix, entry.substr(tab + 1));
    if (!entry.starts_with("160000")) {
      files.emplace_hint(files.end(), name_from_root(root, top, std::move(name)),
                         entry.starts_with("100755") ? id + "x" : id);
    } else if (git_work_tree(top / name) == top / name &&
               !add_commit_files(root, top, name, id, files)) {
      return false;
    }
  }
  return true;
}

/// Marks the files that a sparse checkout omits as unmodified. Git lists them as "S NAME".
void mark_omitted_files(const std::filesystem::path& root, const SourceVersions& committed,
                        TrackedFiles& tracked) {
  const auto is_absent = [&root](const TrackedFiles::value_type& file) {
    return file.second.empty() && link_status(root, file.first).st_mode == 0;
  };
  if (std::ranges::none_of(tracked, is_absent)) {
    return;
  }
  std::istringstream listing(git_output(root, {"ls-files", "-z", "-t", ":/"}));
  for (std::string entry; std::getline(listing, entry, '\0');) {
    const auto file = entry.starts_with("S ") ? tracked.find(entry.substr(2)) : tracked.end();
    if (file != tracked.end() && is_absent(*file)) {
      file->second = version_in(committed, file->first);
    }
  }
}

}  // namespace

std::optional<SourceVersions> list_commit(const std::filesystem::path& root,
                                          const std::string& commit) {
  const std::filesystem::path top = git_work_tree(root);
  SourceVersions files;
  if (!commit.empty() && (top.empty() || !add_commit_files(root, top, "", commit, files))) {
    return std::nullopt;
  }
  return files;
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
  std::optional<SourceVersions> files = listing.get();
  if (!files) {
    throw Error(Code::file_unreadable, "git cannot list the commit " + commit_);
  }
  committed_ = std::move(*files);
  mark_omitted_files(root_, committed_, tracked_);
}

// Filters and line endings can give an unmodified file another content than its blob.
std::string Checkout::version_of(const std::string& name) const {
  const std::string& staged = version_in(tracked_, name);
  const std::string& committed = version_in(committed_, name);
  return !staged.empty() && committed.starts_with(staged) ? committed
                                                          : read_source_version(root_ / name);
}

}  // namespace runbook
