#pragma once
// An inotify instance that watches directories by name.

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
    std::string_view entry;  ///< empty if the event is about the directory itself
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
  /// Ignores the events of all directories until they are added again.
  void forget_directories() { directories_.clear(); }
  /// Passes on the queued events. Returns false if the queue has overflowed.
  bool read(const std::function<void(const Event&)>& receive);

 private:
  FileDescriptor descriptor_;
  std::map<int, std::string> directories_;  ///< by watch descriptor
};

}  // namespace runbook
