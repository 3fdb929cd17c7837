#pragma once
// One small process per engine that outlives it for as long as its commands need: it is told of
// each command before that executes, and has the read ends of its pipes. When the engine is gone it
// reads what the commands print (into their steps' logs, secrets masked), asks those that still run
// to end, with the signals that each can bear, and holds `children.lock` until none is left: no
// new session acts beside them. What a command that ended by itself has left behind runs on.

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/io/loop.h"

namespace runbook {

class SharedLease;

class Reaper {
 public:
  /// Starts nothing yet: that waits for the first child, and most commands have none. `program` is
  /// an executable whose main() knows the command `__reaper`; `grace` lies between INT, TERM and
  /// KILL. REQUIRES: `lock_path` is absolute.
  Reaper(std::filesystem::path lock_path, std::string run_id,
         std::filesystem::path program = "/proc/self/exe",
         std::chrono::milliseconds grace = std::chrono::seconds{10});
  ~Reaper();  ///< closes the socket; the reaper ends by itself once nothing is left to do
  Reaper(const Reaper&) = delete;
  Reaper& operator=(const Reaper&) = delete;

  /// Masks a secret in what it writes into logs, unless it is shorter than kShortestSecret. Throws
  /// Error(spawn_failed) if the reaper was started and cannot be told.
  void mask(std::string_view name, std::string_view value);

  /// Makes the reaper end all commands when the lease is overdue, and keep the lease if the engine
  /// dies. `lease` may be null. REQUIRES: socket() was not called.
  void guard(std::shared_ptr<SharedLease> lease) { lease_ = std::move(lease); }

  /// Returns the socket on which commands are announced (watched_command.h). The first call starts
  /// the reaper, and throws Error(spawn_failed) if it cannot.
  int socket();
  /// Says that a command has ended by itself; what it has left runs on. `is_read`: its pipes are at
  /// their end. As the next two, it does nothing if the reaper is gone.
  void forget(int group, bool is_read);
  /// Says that a command was cut off, and that nothing of its group is left.
  void release(int group);
  /// Says that a signal is about to be sent, so that after a crash it is not sent again.
  void signalling(int group, StopLevel level);

  /// Waits until no command of a dead session runs any more. If that takes longer than a moment,
  /// `waiting` is called with what it waits for, and again whenever that changes. Throws Cancelled
  /// if `cancel`, which may be null, is requested, and Error(spawn_failed) if that session's reaper
  /// was killed and no other can start. REQUIRES: socket() was not called.
  Task<void> wait_for_dead_session(Loop& loop, std::function<void(const std::string&)> waiting,
                                   CancelPtr cancel);

 private:
  FileDescriptor start() const;

  std::filesystem::path lock_path_;
  std::string run_id_;
  std::filesystem::path program_;
  std::chrono::milliseconds grace_;
  std::vector<std::pair<std::string, std::string>> secrets_;
  std::shared_ptr<SharedLease> lease_;
  FileDescriptor socket_;
};

}  // namespace runbook
