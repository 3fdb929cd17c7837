#include "engine/files/edits/directory_watch.h"

#include <sys/inotify.h>

#include <cerrno>
#include <cstdint>
#include <utility>

#include "engine/base/path.h"

namespace runbook {

DirectoryWatch::DirectoryWatch(std::filesystem::path root, std::set<std::string> directories)
    : root_(std::move(root)), directories_(std::move(directories)) {
  add_watches();
}

// The parent of a missing directory reports its creation. Two names for one directory, through a
// symbolic link, would share a descriptor.
void DirectoryWatch::add_watches() {
  constexpr std::uint32_t kEvents =
      IN_MODIFY | IN_CLOSE_WRITE | IN_ATTRIB | IN_CREATE | IN_DELETE | IN_MOVE;
  inotify_.forget_directories();
  for (const std::string& directory : directories_) {
    const int failure = inotify_.add(root_, directory, kEvents);
    if (failure != 0 && failure != ENOENT && failure != ENOTDIR) {
      is_complete_ = false;
      return;
    }
  }
}

std::optional<std::set<std::string>> DirectoryWatch::take_changes() {
  if (!is_complete_) {
    return std::nullopt;
  }
  std::set<std::string> paths;
  bool has_same_directories = true;
  const bool has_all_events = inotify_.read([&](const Inotify::Event& event) {
    if (!event.entry.empty()) {
      const std::string path = join_path(event.directory, event.entry);
      has_same_directories = has_same_directories && !directories_.contains(path);
      paths.insert(path);
    }
  });
  if (!has_all_events || !has_same_directories) {
    add_watches();
    return std::nullopt;
  }
  return paths;
}

}  // namespace runbook
