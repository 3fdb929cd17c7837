#include "engine/io/process/launcher.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <cstddef>
#include <memory>

// The child shares our memory until it executes (CLONE_VM | CLONE_VFORK): it may only make system
// calls and write to its Handover. Sanitizers must not see it: their shadow state is shared too.
#define RB_IN_CHILD \
  __attribute__((no_sanitize("address"), no_sanitize("thread"), no_sanitize("undefined")))

namespace runbook {

namespace {

constexpr std::size_t kStackBytes = std::size_t{32} << 10;
constexpr int kFirstRealTimeSignal = 32;
constexpr int kPlaces = 4;  // stdin, stdout, stderr and what is attached

struct Handover {
  const LaunchPlan& plan;
  const rlimit& open_files;
  long parent;
  int error;
  LaunchStage stage;
};

RB_IN_CHILD bool fail(Handover& handover, LaunchStage stage) {
  handover.error = errno;
  handover.stage = stage;
  return false;
}

// The kernel limits how many descriptors are under way at a time: the reaper takes them out soon.
RB_IN_CHILD bool report_group(Handover& handover) {
  const LaunchReport& report = handover.plan.report;
  *report.pid = static_cast<int>(syscall(SYS_getpid));
  constexpr int kTries = 1'000;
  const timespec pause{.tv_sec = 0, .tv_nsec = 1'000'000};
  for (int i = 0; i < kTries; ++i) {
    if (syscall(SYS_sendmsg, report.socket, report.message, MSG_NOSIGNAL) >= 0) {
      return true;
    }
    if (errno != ETOOMANYREFS) {
      break;
    }
    syscall(SYS_nanosleep, &pause, nullptr);
  }
  return fail(handover, LaunchStage::report);
}

RB_IN_CHILD bool enter_group(Handover& handover) {
  const LaunchPlan& plan = handover.plan;
  if (plan.terminal < 0) {
    return syscall(SYS_setsid) >= 0 || fail(handover, LaunchStage::session);
  }
  if (syscall(SYS_setpgid, 0, 0) != 0) {
    return fail(handover, LaunchStage::session);
  }
  // All signals are blocked, so SIGTTOU does not stop us here.
  return tcsetpgrp(plan.terminal, getpid()) == 0 || fail(handover, LaunchStage::terminal);
}

// A descriptor to be placed may have one of the numbers that are filled here: move it out of the
// way before the numbers are filled.
RB_IN_CHILD bool place_streams(Handover& handover) {
  const LaunchPlan& plan = handover.plan;
  int from[kPlaces] = {plan.streams[0], plan.streams[1], plan.streams[2], plan.attached};
  const int places = plan.attached < 0 ? 3 : kPlaces;
  for (int i = 0; i < places; ++i) {
    if (from[i] < kPlaces) {
      from[i] = static_cast<int>(syscall(SYS_fcntl, from[i], F_DUPFD, kPlaces));
      if (from[i] < 0) {
        return fail(handover, LaunchStage::streams);
      }
    }
  }
  for (int i = 0; i < places; ++i) {
    if (syscall(SYS_dup3, from[i], i, 0) < 0) {
      return fail(handover, LaunchStage::streams);
    }
  }
  // Where a sandbox refuses this call, close-on-exec still covers everything that we opened.
  syscall(SYS_close_range, static_cast<unsigned>(places), ~0U, 0U);
  return true;
}

// Exec resets handlers, but not what is ignored; and between unblocking and exec a handler of ours
// would run in shared memory.
RB_IN_CHILD void reset_signals(bool in_foreground) {
  struct {  // the kernel's sigaction, all zero: SIG_DFL
    void (*handler)(int);
    unsigned long rest[7];
  } action = {SIG_DFL, {}};
  for (int signal = 1; signal < kFirstRealTimeSignal; ++signal) {
    // Nobody would continue an interactive child stopped by Ctrl-Z: our shell cannot see it.
    action.handler = in_foreground && signal == SIGTSTP ? SIG_IGN : SIG_DFL;
    syscall(SYS_rt_sigaction, signal, &action, nullptr, sizeof(unsigned long));
  }
  const unsigned long none = 0;
  syscall(SYS_rt_sigprocmask, SIG_SETMASK, &none, nullptr, sizeof none);
}

RB_IN_CHILD bool follow_parent(Handover& handover) {
  if (syscall(SYS_prctl, PR_SET_PDEATHSIG, handover.plan.death_signal) != 0) {
    return fail(handover, LaunchStage::parent);
  }
  // It may have died just before.
  return syscall(SYS_getppid) == handover.parent || fail(handover, LaunchStage::parent);
}

RB_IN_CHILD int child_main(void* argument) {
  Handover& handover = *static_cast<Handover*>(argument);
  const LaunchPlan& plan = handover.plan;
  if (!enter_group(handover) || (plan.report.socket >= 0 && !report_group(handover))) {
    _exit(127);
  }
  if (plan.cwd != nullptr && syscall(SYS_chdir, plan.cwd) != 0) {
    fail(handover, LaunchStage::directory);
    _exit(127);
  }
  if (!place_streams(handover)) {
    _exit(127);
  }
  if (handover.open_files.rlim_cur < handover.open_files.rlim_max) {
    syscall(SYS_prlimit64, 0, RLIMIT_NOFILE, &handover.open_files, nullptr);  // for select(2)
  }
  reset_signals(plan.terminal >= 0);
  if (plan.death_signal != 0 && !follow_parent(handover)) {
    _exit(127);
  }
  syscall(SYS_execve, plan.executable, plan.argv, plan.envp);
  fail(handover, LaunchStage::execute);
  _exit(127);
}

/// Each running command takes five descriptors. Returns the previous limit.
rlimit raise_open_file_limit() {
  rlimit previous{};
  if (getrlimit(RLIMIT_NOFILE, &previous) == 0) {
    const rlimit raised{.rlim_cur = previous.rlim_max, .rlim_max = previous.rlim_max};
    setrlimit(RLIMIT_NOFILE, &raised);  // after a failure, fewer commands can run at once
  }
  return previous;
}

/// Old kernels and some sandboxes ignore or reject CLONE_PIDFD.
void detect_unsupported_system(LaunchResult& launched) {
  const bool is_ignored = launched.error == 0 && launched.pidfd < 0;
  if (is_ignored) {
    kill(launched.pid, SIGKILL);
    launched.error = ENOSYS;
  }
  if (is_ignored || (launched.pid < 0 && launched.error == EINVAL) ||
      (launched.error == ENOENT && access("/proc/self", F_OK) != 0)) {
    launched.stage = LaunchStage::system;
  }
}

}  // namespace

LaunchResult launch(const LaunchPlan& plan) {
  static const rlimit open_files = raise_open_file_limit();
  Handover handover{plan, open_files, getpid(), 0, LaunchStage::execute};
  const auto stack = std::make_unique_for_overwrite<std::byte[]>(kStackBytes);
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  LaunchResult launched;
  launched.pid = clone(child_main, stack.get() + kStackBytes,
                       CLONE_VM | CLONE_VFORK | CLONE_PIDFD | SIGCHLD, &handover, &launched.pidfd);
  launched.error = launched.pid < 0 ? errno : handover.error;
  launched.stage = launched.pid < 0 ? LaunchStage::clone : handover.stage;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  detect_unsupported_system(launched);
  if (launched.pid > 0 && launched.error != 0) {
    while (waitpid(launched.pid, nullptr, 0) < 0 && errno == EINTR) {
    }
    close(launched.pidfd);
  }
  if (launched.error != 0) {
    launched.pidfd = -1;  // a clone that fails late leaves the number of one that it has closed
  }
  return launched;
}

const char* stage_text(LaunchStage stage) {
  switch (stage) {
    case LaunchStage::system:
      return "runbook needs Linux 5.3 or later, with pidfds and /proc";
    case LaunchStage::clone:
      return "the system could not create another process";
    case LaunchStage::session:
      return "cannot create a process session (setsid)";
    case LaunchStage::report:
      return "runbook's cleanup process (the reaper) has exited, so the command could not be "
             "stopped if runbook crashed";
    case LaunchStage::terminal:
      return "cannot attach the process to the terminal";
    case LaunchStage::streams:
      return "cannot set up its standard streams";
    case LaunchStage::directory:
      return "cannot enter its working directory";
    case LaunchStage::parent:
      return "cannot configure the process to exit when its supervisor exits";
    case LaunchStage::execute:
      return "it cannot be executed";
  }
  return "";
}

}  // namespace runbook
