#pragma once
// Locks that one process has, and that the system takes back when it dies, however it dies.

#include <filesystem>
#include <string>
#include <string_view>

#include "engine/base/fs/file.h"

namespace runbook {

/// A POSIX record lock on a file of its own. The file is opened once: closing any other descriptor
/// of it in this process would drop the lock. Its content says who has the lock.
class FileLock {
 public:
  /// Takes the lock, and writes `holder` into the file. If somebody has it already, be it this
  /// process, held() is false, and holder() is what they wrote. Throws Error(file_unwritable).
  static FileLock try_acquire(const std::filesystem::path& path, std::string_view holder);
  FileLock(FileLock&&) noexcept = default;
  FileLock& operator=(FileLock&& other) noexcept;
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;
  ~FileLock() { release(); }

  /// Gives the lock back now; the destructor does the same.
  void release() noexcept;
  bool held() const { return fd_.valid(); }
  const std::string& holder() const { return holder_; }  ///< what the one who has it wrote

  struct Holder {
    int pid = 0;       ///< as process_text() takes it; 0: nobody has the lock
    std::string text;  ///< what they wrote into the file; process_text() if nothing yet
  };
  /// Asks the system who has the lock, and changes nothing. Without a file nobody has it. Throws
  /// Error(file_unwritable) if that cannot be found out.
  static Holder find_holder(const std::filesystem::path& path);
  /// Returns the pid alone, as find_holder() does.
  static int holder_pid(const std::filesystem::path& path) { return find_holder(path).pid; }

 private:
  FileLock() = default;
  FileDescriptor fd_;
  std::string holder_;
};

/// Stands for the pid of a process on another host.
inline constexpr int kRemoteProcess = -2;

/// Returns "pid 7". For -1 it returns "a process in another container", and for kRemoteProcess "a
/// process on another host", because their numbers mean nothing here.
std::string process_text(int pid);

}  // namespace runbook
