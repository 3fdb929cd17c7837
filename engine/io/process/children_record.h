#pragma once
// `children.lock` of a run: who looks after its commands, and which they are. A reaper that ends in
// order empties it; one that was killed leaves the record to the next session.

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/fs/file.h"
#include "engine/io/process/watched_command.h"

namespace runbook {

class ChildrenRecord {
 public:
  struct PreviousCommands {
    std::vector<WatchedCommand> commands;
    /// When that was written; 0: by a version that did not write commands down, or half.
    Ticks written = 0;
  };

  /// Returns line 1: what the holder does, or nothing. The holder itself would lose its lock.
  static std::string description(const std::filesystem::path& path);
  /// Returns when the last reaper found its engine and all commands ended, by the file system's
  /// clock. Returns 0 if there was no reaper, or if it was killed or is still running.
  static Timestamp closing_time(const std::filesystem::path& path);

  /// Takes the lock, which write() and close() need. Returns false if somebody else has it. Throws
  /// Error(file_unwritable) if the file cannot be opened or locked.
  bool acquire(const std::string& path);
  /// Returns what a killed reaper has left; nothing if the last one ended in order, or the machine
  /// was started again since; no commands if it is damaged. REQUIRES: acquire(), no write() yet.
  std::optional<PreviousCommands> left() const;
  /// Writes `description`, one line, and what still runs. If the disk is full, half may be missing.
  void write(std::string_view description, const std::vector<WatchedCommand>& commands);
  /// Empties the file and gives the lock back: nothing is left to be waited for.
  void close();

 private:
  /// The only descriptor: closing another one of this file would drop the lock.
  FileDescriptor file_;
  std::string text_;
};

}  // namespace runbook
