#include "engine/files/directory_watch.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <utility>

#include "engine/base/path.h"

namespace runbook {

DirectoryWatch::DirectoryWatch(std::filesystem::path root, std::set<std::string> directories)
    : root_(std::move(root)),
      directories_(std::move(directories)),
      inotify_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {
  add_watches();
}

// The parent of a missing directory reports its creation. Two names for one directory, through a
// symbolic link, would share a descriptor.
void DirectoryWatch::add_watches() {
  constexpr std::uint32_t kEvents =
      IN_MODIFY | IN_CLOSE_WRITE | IN_ATTRIB | IN_CREATE | IN_DELETE | IN_MOVE | IN_ONLYDIR;
  watched_.clear();
  for (const std::string& directory : directories_) {
    const int watch = ::inotify_add_watch(inotify_.get(), (root_ / directory).c_str(), kEvents);
    if (watch < 0 && (errno == ENOENT || errno == ENOTDIR)) {
      continue;
    }
    if (watch < 0 || !watched_.emplace(watch, directory).second) {
      inotify_.reset();
      return;
    }
  }
}

std::optional<std::set<std::string>> DirectoryWatch::take_changes() {
  if (!inotify_.valid()) {
    return std::nullopt;
  }
  std::set<std::string> paths;
  bool is_complete = true;
  std::array<char, 16384> buffer{};
  for (ssize_t size = 0; (size = ::read(inotify_.get(), buffer.data(), buffer.size())) > 0;) {
    inotify_event event{};
    for (std::size_t at = 0; at < static_cast<std::size_t>(size); at += sizeof event + event.len) {
      std::memcpy(&event, &buffer[at], sizeof event);
      if ((event.mask & IN_Q_OVERFLOW) != 0) {
        is_complete = false;
      } else if (event.len > 0 && watched_.contains(event.wd)) {
        const std::string path = join_path(watched_.at(event.wd), &buffer[at + sizeof event]);
        is_complete = is_complete && !directories_.contains(path);
        paths.insert(path);
      }
    }
  }
  if (!is_complete) {
    add_watches();
    return std::nullopt;
  }
  return paths;
}

}  // namespace runbook
