#include "engine/io/process/first_process.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

namespace runbook {

namespace {

/// Collects all that have ended; does not return once `child` is one of them.
void collect(pid_t child) {
  int status = 0;
  for (pid_t pid = 0; (pid = waitpid(-1, &status, WNOHANG | WUNTRACED)) > 0;) {
    if (WIFSTOPPED(status)) {
      kill(pid, SIGCONT);  // here is no shell that would
    } else if (pid == child) {
      _exit(WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
    }
  }
}

}  // namespace

void leave_first_process() {
  if (getpid() != 1) {
    return;
  }
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &before);
  const pid_t child = fork();
  if (child <= 0) {  // also where there can be no other process
    sigprocmask(SIG_SETMASK, &before, nullptr);
    return;
  }
  while (true) {
    siginfo_t info{};
    const int signal = sigwaitinfo(&all, &info);
    if (signal == SIGCHLD) {
      collect(child);
    } else if (signal > 0 && info.si_code != SI_KERNEL) {  // the terminal tells the child itself
      kill(child, signal);
    }
  }
}

}  // namespace runbook
