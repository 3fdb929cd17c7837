#pragma once
// Runs the scripts of `runbook demo` and guarantees that no process they start outlives the demo.

#include <csignal>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/io/process/program.h"

namespace runbook {

struct DemoScript {
  std::vector<std::string> arguments;  ///< passed to /bin/sh
  Environment environment;
  std::filesystem::path directory;
  bool reads_terminal = false;  ///< false: stdin is /dev/null
};

/// Thrown when SIGINT, SIGTERM, SIGHUP or SIGQUIT arrives, or when stdout is a closed pipe.
struct DemoInterrupted : std::exception {
  explicit DemoInterrupted(int number) : signal(number) {}
  int signal;
};

/// Adopts every descendant of the scripts, including services that detach themselves.
class DemoSupervisor {
 public:
  /// Forks, and returns in the child only. The parent forwards signals and exits with the child's
  /// exit code. If the parent is killed with SIGKILL, the child gets SIGTERM and still cleans up.
  /// Throws Error(spawn_failed). REQUIRES: the process has one thread.
  DemoSupervisor();

  /// Runs a script with stderr merged into stdout, and returns its exit code. The script stays in
  /// our process group, so Ctrl-C and Ctrl-Z reach it. Throws DemoInterrupted without stopping the
  /// script, and Error(spawn_failed).
  int run(DemoScript script) const;

  /// Sends SIGTERM to all descendants, then SIGKILL, and waits for them. Returns the process IDs
  /// of those that could not be stopped.
  static std::vector<int> stop_all();

 private:
  sigset_t awaited_{};
  sigset_t original_mask_{};
};

}  // namespace runbook
