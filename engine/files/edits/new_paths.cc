#include "engine/files/edits/new_paths.h"

#include <dirent.h>

#include <memory>
#include <string_view>
#include <utility>

#include "engine/base/path.h"

namespace runbook {
namespace {

/// Returns no entries for a removed directory.
std::vector<std::string> project_entries_of(const std::filesystem::path& root,
                                            const std::string& directory) {
  std::vector<std::string> names;
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(
      ::opendir((root.native() + "/" + directory).c_str()), ::closedir);
  while (const dirent* entry = listing ? ::readdir(listing.get()) : nullptr) {
    const std::string_view name = static_cast<const char*>(entry->d_name);
    if (name != "." && name != ".." && name != ".runbook") {
      names.emplace_back(name);
    }
  }
  return names;
}

}  // namespace

NewPaths::NewPaths(std::filesystem::path root, const std::set<std::string>& directories)
    : root_(std::move(root)) {
  for (const std::string& name : directories) {
    directories_[name] = {change_stamp(link_status(root_, name)), project_entries_of(root_, name)};
  }
}

std::vector<std::string> NewPaths::take() {
  constexpr std::size_t kMostNewPaths = 2'000;
  if (found_ >= kMostNewPaths) {
    return {};
  }
  std::vector<std::string> paths;
  for (auto& [name, directory] : directories_) {
    if (!update_stamp(directory.stamp, link_status(root_, name))) {
      continue;
    }
    const std::set<std::string> known(directory.entries.begin(), directory.entries.end());
    for (std::string& entry : project_entries_of(root_, name)) {
      if (!known.contains(entry)) {
        paths.push_back(join_path(name, entry));
        directory.entries.push_back(std::move(entry));
      }
    }
  }
  found_ += paths.size();
  return paths;
}

}  // namespace runbook
