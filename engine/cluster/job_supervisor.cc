#include "engine/cluster/job_supervisor.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <string>
#include <thread>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/cluster/job.h"
#include "engine/io/process/process_table.h"

namespace runbook {
namespace {

/// Returns the engine's wait status, and collects the orphans that end meanwhile.
int wait_for_engine(pid_t engine, const sigset_t& signals) {
  for (;;) {
    if (const int signal = sigwaitinfo(&signals, nullptr); signal > 0 && signal != SIGCHLD) {
      kill(engine, SIGTERM);
    }
    int status = 0;
    for (pid_t pid = 0; (pid = waitpid(-1, &status, WNOHANG)) > 0;) {
      if (pid == engine) {
        return status;
      }
    }
  }
}

/// Returns whether a reaper or a service's supervisor of the engine is still at work.
bool has_companion() {
  for (const ProcessEntry& process : list_processes()) {
    const std::vector<std::string> arguments =
        process.parent == getpid() ? arguments_of(process.pid) : std::vector<std::string>();
    if (arguments.size() > 1 && (arguments[1] == "__reaper" || arguments[1] == "__service")) {
      return true;
    }
  }
  return false;
}

pid_t fork_job_process() {
  const pid_t child = fork();
  if (child < 0) {
    throw Error(Code::spawn_failed,
                fmt::format("cannot start the engine: {}", std::strerror(errno)));
  }
  return child;
}

struct WatcherProcess {
  pid_t pid = 0;
  FileDescriptor pipe{};
};

WatcherProcess start_watcher(const std::function<void(const EngineWatch&)>& watcher,
                             const sigset_t& mask) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) {
    throw Error(Code::spawn_failed, fmt::format("cannot create a pipe: {}", std::strerror(errno)));
  }
  const FileDescriptor reading(ends[0]);
  WatcherProcess process{.pipe = FileDescriptor(ends[1])};
  process.pid = fork_job_process();
  if (process.pid == 0) {
    process.pipe.reset();
    sigprocmask(SIG_SETMASK, &mask, nullptr);
    watcher({reading.get()});
    _exit(0);
  }
  return process;
}

/// The watcher may still be sending a notification.
void wait_for_watcher(pid_t watcher) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (waitpid(watcher, nullptr, WNOHANG) == 0) {
    if (std::chrono::steady_clock::now() > deadline) {
      kill(watcher, SIGKILL);
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

}  // namespace

bool EngineWatch::ends_within(std::chrono::milliseconds time) const {
  pollfd closed{.fd = pipe, .events = POLLIN, .revents = 0};
  return poll(&closed, 1, static_cast<int>(time.count())) > 0;
}

void fork_job_engine(const std::function<void(const EngineWatch&)>& watcher) {
  sigset_t signals;
  sigset_t before;
  sigemptyset(&signals);
  for (const int signal : {SIGCHLD, SIGHUP, SIGINT, SIGTERM}) {
    sigaddset(&signals, signal);
  }
  std::signal(SIGCHLD, SIG_DFL);
  sigprocmask(SIG_BLOCK, &signals, &before);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  WatcherProcess watching = watcher ? start_watcher(watcher, before) : WatcherProcess();
  const pid_t engine = fork_job_process();
  if (engine == 0) {
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    sigprocmask(SIG_SETMASK, &before, nullptr);
    return;
  }
  const int status = wait_for_engine(engine, signals);
  watching.pipe.reset();
  if (WIFSIGNALED(status)) {
    dprintf(STDERR_FILENO, "runbook was killed by signal %d\n", WTERMSIG(status));
  }
  while (has_companion()) {
    wait(nullptr);
  }
  if (watcher) {
    wait_for_watcher(watching.pid);
  }
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : kExitToRetry);
}

}  // namespace runbook
