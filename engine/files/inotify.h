#pragma once
// An inotify instance that watches directories by name.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "engine/base/fs/file.h"

namespace runbook {

class Inotify {
 public:
  struct Event {
    std::uint32_t mask = 0;
    std::string_view directory;
    std::string_view entry;    ///< empty if the event is about the directory itself
    std::uint32_t cookie = 0;  ///< the same for both events of a rename
  };

  Inotify();
  /// Leaves the last close to a child process, because the kernel can take 15 ms for it.
  ~Inotify();
  Inotify(const Inotify&) = delete;
  Inotify& operator=(const Inotify&) = delete;

  /// Negative if no instance is available.
  int descriptor() const { return descriptor_.get(); }
  /// Watches `root / directory`. Returns 0 or an errno value: EEXIST if the same directory is
  /// already watched under another name.
  int add(const std::filesystem::path& root, const std::string& directory, std::uint32_t events);
  /// Watches the target of a link, which may be a file, under the name of the link. Returns
  /// likewise.
  int add_link(const std::filesystem::path& root, const std::string& link, std::uint32_t events);
  /// Changes the names of a directory's watch and those below it. Returns false if there are none.
  bool rename(std::string_view from, const std::string& to);
  /// Removes the watches of a directory and those below it.
  void remove(std::string_view directory);
  std::size_t size() const { return directories_.size(); }
  /// Ignores the events of all directories until they are added again.
  void forget_directories() { directories_.clear(); }
  /// Passes on the queued events. Returns false if the queue has overflowed.
  bool read(const std::function<void(const Event&)>& receive);

 private:
  FileDescriptor descriptor_;
  std::map<int, std::string> directories_;  ///< by watch descriptor
};

}  // namespace runbook
