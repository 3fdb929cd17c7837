#pragma once
// Learns from inotify which files of the checkout are read while a command runs. inotify does not
// name the reader, so concurrent commands each get all reads of their lifetime.

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "engine/files/git/git_refs.h"
#include "engine/io/loop.h"
#include "engine/journal/records/command_reads.h"

namespace runbook {

/// Loop thread only. Get it with Host::of_session().
class ReadWatch {
 public:
  ReadWatch();
  ~ReadWatch();
  ReadWatch(const ReadWatch&) = delete;
  ReadWatch& operator=(const ReadWatch&) = delete;

  /// Call it just before a command starts. The first call adds the watches. The result collects
  /// the reads until it is destroyed.
  std::shared_ptr<CommandReads> begin_command(Loop& loop, const std::filesystem::path& root,
                                              const std::filesystem::path& run_folder);
  /// Adds the queued reads to the running commands. Call it when one has ended.
  void drain();
  /// Returns how often commands have read the run's directory inside the project.
  int store_reads() const;
  /// Holds the index, which then does not look like a scan by Git.
  HeldGitFile hold_index(const GitRefs& refs);
  /// Runs `work` on the blocking pool, and counts its listings for no command.
  Task<void> scan_checkout(Loop& loop, std::function<void()> work);

 private:
  class Watch;
  std::unique_ptr<Watch> watch_;
  int scans_ = 0;
};

}  // namespace runbook
