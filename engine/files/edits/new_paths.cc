#include "engine/files/edits/new_paths.h"

#include <system_error>
#include <utility>

#include "engine/base/path.h"

namespace runbook {

NewPaths::NewPaths(std::filesystem::path root, const TrackedFiles& tracked)
    : root_(std::move(root)) {
  for (const std::string& directory : directories_of(tracked)) {
    directories_.try_emplace(directory);
  }
  read_changed_directories();
}

std::vector<std::string> NewPaths::take() {
  constexpr std::size_t kMostNewPaths = 2'000;
  if (found_ >= kMostNewPaths) {
    return {};
  }
  std::vector<std::string> paths = read_changed_directories();
  found_ += paths.size();
  return paths;
}

std::vector<std::string> NewPaths::read_changed_directories() {
  std::vector<std::string> paths;
  for (auto& [directory, stamp] : directories_) {
    if (!update_stamp(stamp, link_status(root_, directory))) {
      continue;
    }
    std::error_code removed;
    for (std::filesystem::directory_iterator next(root_ / directory, removed), end;
         !removed && next != end; next.increment(removed)) {
      const std::string entry = next->path().filename();
      std::string name = join_path(directory, entry);
      if (entry != ".runbook" && known_.insert(name).second) {
        paths.push_back(std::move(name));
      }
    }
  }
  return paths;
}

}  // namespace runbook
