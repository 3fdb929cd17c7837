#pragma once
// A thread that writes what it is handed, in order, so that a slow reader holds nobody up.

#include <sys/types.h>

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

#include "engine/base/fs/file.h"

namespace runbook {

class WriteBehind {
 public:
  /// Calls `write` on its own thread, with as much as there is. It must not throw.
  explicit WriteBehind(std::function<void(std::string_view)> write);
  WriteBehind(const WriteBehind&) = delete;
  WriteBehind& operator=(const WriteBehind&) = delete;
  /// Writes what is pending.
  ~WriteBehind();

  /// Hands text over. Waits only while 4 MiB are pending.
  void push(std::string_view text);
  /// Hands the output of a command over, and never waits. If the reader is far behind, the text
  /// goes to the backlog, an unlinked file in `directory`. If that fails, a note replaces it.
  void push_output(std::string_view text, const std::string& directory);
  /// Replaces the backlog with a note.
  void drop_backlog();
  /// Returns whether something waits to be written.
  bool has_pending() const;
  /// Waits until everything is written.
  void flush();

 private:
  /// Text in memory, followed by a range of the backlog.
  struct Part {
    std::string text{};
    off_t begin = 0, end = 0;
    bool has_gap = false;  ///< output is missing after it
  };

  void append(std::string_view text);
  bool append_to_backlog(std::string_view text, const std::string& directory);
  std::string take();
  void run();

  std::function<void(std::string_view)> write_;
  mutable std::mutex mutex_;
  std::condition_variable more_, less_;
  std::deque<Part> pending_;
  std::size_t in_memory_ = 0;
  FileDescriptor backlog_;
  off_t backlog_size_ = 0;
  bool writing_ = false, stopping_ = false;
  std::thread thread_;
};

}  // namespace runbook
