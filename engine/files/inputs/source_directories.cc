#include "engine/files/inputs/source_directories.h"

#include <dirent.h>

#include <cstddef>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/path.h"
#include "engine/files/git/git_problem.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inputs/exempt_files.h"

namespace runbook {
namespace {

bool is_searched(const std::filesystem::path& root, const std::string& parent,
                 const dirent& entry) {
  if (entry.d_type != DT_DIR && entry.d_type != DT_UNKNOWN) {
    return false;
  }
  const std::string_view name = static_cast<const char*>(entry.d_name);
  return name != "." && name != ".." &&
         (entry.d_type == DT_DIR || S_ISDIR(link_status(root, join_path(parent, name)).st_mode)) &&
         !is_tool_directory(root / parent / name);
}

/// Searches breadth first. Returns false if it has reached the limit.
bool search_directories(const std::filesystem::path& root, std::size_t limit,
                        std::vector<std::string>& names) {
  constexpr std::size_t kEntriesPerDirectory = 25;
  std::size_t entries = 0;
  names = {""};
  for (std::size_t next = 0; next < names.size(); ++next) {
    const std::string parent = names[next];
    const std::unique_ptr<DIR, int (*)(DIR*)> listing(
        ::opendir((root.native() + "/" + parent).c_str()), ::closedir);
    while (const dirent* entry = listing ? ::readdir(listing.get()) : nullptr) {
      if (names.size() >= limit || ++entries > limit * kEntriesPerDirectory) {
        return false;
      }
      if (is_searched(root, parent, *entry)) {
        names.push_back(join_path(parent, static_cast<const char*>(entry->d_name)));
      }
    }
  }
  return true;
}

SourceDirectories tracked_directories(const std::filesystem::path& root, bool is_job) {
  constexpr std::size_t kMostDirectories = 10'000;
  try {
    const std::set<std::string> names =
        is_job ? std::set<std::string>(list_installed_files(root).directories())
               : list_tracked_directories(root);
    if (names.size() > kMostDirectories) {
      return {.problem = "the checkout has more than 10,000 directories"};
    }
    return {.names = {names.begin(), names.end()}};
  } catch (const Error& error) {
    return {.problem = error.message};
  }
}

}  // namespace

SourceDirectories find_source_directories(const std::filesystem::path& root) {
  constexpr std::size_t kMostWithoutGit = 1'000;
  constexpr std::size_t kSmallCheckout = 200;  // starting git would take longer than the search
  if (link_status(root, kInstalledNamesFile).st_mode != 0) {
    return tracked_directories(root, true);
  }
  const std::filesystem::path top = git_work_tree(root);
  SourceDirectories found;
  if (top.empty()) {
    search_directories(root, kMostWithoutGit, found.names);
    return found;
  }
  const bool is_small = search_directories(top, kSmallCheckout, found.names);
  std::set<std::string> names;
  for (std::string& name : found.names) {
    names.insert(name_from_root(root, top, std::move(name)));
  }
  if (!is_small) {
    found = tracked_directories(root, false);
    if (found.names.size() <= 1 && find_git_problem(root)) {
      found.problem.clear();
      search_directories(root, kMostWithoutGit, found.names);
    }
    names.insert(found.names.begin(), found.names.end());
  }
  found.names.assign(names.begin(), names.end());
  return found;
}

std::vector<std::string> find_new_directories(const std::filesystem::path& root,
                                              const std::string& directory, std::size_t limit) {
  std::vector<std::string> names;
  if (limit > 0 && !is_tool_directory(root / directory)) {
    search_directories(root / directory, limit, names);
  }
  for (std::string& name : names) {
    name = name.empty() ? directory : join_path(directory, name);
  }
  return names;
}

}  // namespace runbook
