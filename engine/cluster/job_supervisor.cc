#include "engine/cluster/job_supervisor.h"

#include <fmt/core.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <string>
#include <vector>

#include "engine/base/error.h"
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

}  // namespace

void fork_job_engine() {
  sigset_t signals;
  sigset_t before;
  sigemptyset(&signals);
  for (const int signal : {SIGCHLD, SIGHUP, SIGINT, SIGTERM}) {
    sigaddset(&signals, signal);
  }
  std::signal(SIGCHLD, SIG_DFL);
  sigprocmask(SIG_BLOCK, &signals, &before);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  const pid_t engine = fork();
  if (engine < 0) {
    throw Error(Code::spawn_failed,
                fmt::format("cannot start the engine: {}", std::strerror(errno)));
  }
  if (engine == 0) {
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    sigprocmask(SIG_SETMASK, &before, nullptr);
    return;
  }
  const int status = wait_for_engine(engine, signals);
  if (WIFSIGNALED(status)) {
    dprintf(STDERR_FILENO, "runbook was killed by signal %d\n", WTERMSIG(status));
  }
  while (has_companion()) {
    wait(nullptr);
  }
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : kExitToRetry);
}

}  // namespace runbook
