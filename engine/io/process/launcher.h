#pragma once
// The system calls between "run this" and exec: a vfork-style clone, its own session, nothing
// inherited but its streams, the reaper told before the program can act. No Asio, no allocation
// in the child.

struct msghdr;

namespace runbook {

/// A message that the child completes with its pid, and sends before it executes.
struct LaunchReport {
  int socket = -1;  ///< -1: nobody is told
  const msghdr* message = nullptr;
  int* pid = nullptr;  ///< its place in the message
};

/// All pointers and descriptors stay the caller's and must outlive the call.
struct LaunchPlan {
  const char* executable = nullptr;  ///< path; a relative one starts at `cwd`
  const char* const* argv = nullptr;
  const char* const* envp = nullptr;
  const char* cwd = nullptr;  ///< null = ours
  int streams[3] = {0, 1, 2};
  int attached = -1;  ///< ≥ 0: becomes descriptor 3
  LaunchReport report;
  int death_signal = 0;  ///< sent to it when the thread that launched it ends; 0 = none
  int terminal = -1;  ///< ≥ 0: no session of its own; its group becomes this terminal's foreground
};

enum class LaunchStage {
  system,
  clone,
  session,
  report,
  terminal,
  streams,
  directory,
  parent,
  execute
};

struct LaunchResult {
  int pid = -1;    ///< also its process group; stays set if the program cannot execute: ask `error`
  int pidfd = -1;  ///< close-on-exec, for the caller to close; -1 on failure
  int error = 0;   ///< errno; 0 = the program is executing
  LaunchStage stage = LaunchStage::clone;
};

/// Starts a program, and returns once it executes, or has failed to: then nothing is left behind.
/// The child has the default actions for signals, none blocked; with a terminal it ignores SIGTSTP.
/// The first call raises this process's limit on open files. Children get the original limit.
LaunchResult launch(const LaunchPlan& plan);

/// Returns what has failed, for people: "its working directory cannot be entered".
const char* stage_text(LaunchStage stage);

}  // namespace runbook
