#include "engine/cli/commands/demo_supervisor.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <thread>

#include "engine/io/process/process_table.h"

namespace runbook {

namespace {

constexpr std::chrono::milliseconds kStopPoll{20};
constexpr int kPollsPerSignal = 150;

int shell_exit_code(int status) {
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

[[noreturn]] void forward_signals_to(pid_t child, const sigset_t& awaited) {
  while (true) {
    const int signal = sigwaitinfo(&awaited, nullptr);
    int status = 0;
    if (waitpid(child, &status, WNOHANG) == child) {
      _exit(shell_exit_code(status));
    }
    if (signal > 0 && signal != SIGCHLD) {
      kill(child, signal);
    }
  }
}

/// Parents come before their children.
std::vector<int> living_descendants() {
  const std::vector<ProcessEntry> processes = list_processes();
  std::vector<int> family = {getpid()};
  std::vector<int> living;
  for (std::size_t next = 0; next < family.size(); ++next) {
    for (const ProcessEntry& process : processes) {
      if (process.parent != family[next]) {
        continue;
      }
      family.push_back(process.pid);
      if (process.is_alive()) {
        living.push_back(process.pid);
      }
    }
  }
  return living;
}

/// Reaps the children that have exited. Returns whether any child is left.
bool has_children_left() {
  pid_t reaped = 0;
  do {
    reaped = waitpid(-1, nullptr, WNOHANG);
  } while (reaped > 0);
  return reaped == 0;
}

pid_t spawn_script(DemoScript& script, const sigset_t& mask) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  if (!script.reads_terminal) {
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  }
  posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO);
  posix_spawn_file_actions_addchdir_np(&actions, script.directory.c_str());

  // runbook ignores SIGPIPE, but a script must end when nothing reads its output.
  sigset_t defaults;
  sigemptyset(&defaults);
  sigaddset(&defaults, SIGPIPE);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setsigdefault(&attributes, &defaults);
  posix_spawnattr_setsigmask(&attributes, &mask);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);

  script.arguments.insert(script.arguments.begin(), "sh");
  const std::vector<const char*> argv = argument_pointers(script.arguments);
  pid_t pid = 0;
  const int failure =
      posix_spawn(&pid, "/bin/sh", &actions, &attributes, const_cast<char* const*>(argv.data()),
                  const_cast<char* const*>(script.environment.pointers()));
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  if (failure != 0) {
    throw_spawn_failed("/bin/sh", "posix_spawn failed", failure);
  }
  return pid;
}

}  // namespace

DemoSupervisor::DemoSupervisor() {
  std::signal(SIGCHLD, SIG_DFL);  // if it were ignored, exit codes would be discarded
  sigemptyset(&awaited_);
  sigaddset(&awaited_, SIGCHLD);
  sigaddset(&awaited_, SIGTERM);
  for (const int signal : {SIGINT, SIGHUP, SIGQUIT}) {
    struct sigaction action {};
    sigaction(signal, nullptr, &action);
    if (action.sa_handler != SIG_IGN) {  // respect nohup
      sigaddset(&awaited_, signal);
    }
  }
  sigprocmask(SIG_BLOCK, &awaited_, &original_mask_);

  const pid_t child = fork();
  if (child > 0) {
    forward_signals_to(child, awaited_);
  }
  if (child < 0 || prctl(PR_SET_PDEATHSIG, SIGTERM) != 0 || prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) {
    throw_spawn_failed("runbook", "the demo's supervisor could not be set up", errno);
  }
}

int DemoSupervisor::run(DemoScript script) const {
  const pid_t shell = spawn_script(script, original_mask_);
  while (true) {
    const int signal = sigwaitinfo(&awaited_, nullptr);
    if (signal > 0 && signal != SIGCHLD) {
      throw DemoInterrupted(signal);
    }
    int status = 0;
    pid_t reaped = 0;
    do {
      reaped = waitpid(-1, &status, WNOHANG);
    } while (reaped > 0 && reaped != shell);
    if (reaped != shell) {
      continue;
    }
    const int code = shell_exit_code(status);
    if (code == 128 + SIGPIPE || code == 128 + SIGINT) {
      throw DemoInterrupted(code - 128);
    }
    return code;
  }
}

std::vector<int> DemoSupervisor::stop_all() {
  for (const int signal : {SIGTERM, SIGKILL}) {
    std::vector<int> signalled;
    for (int poll = 0; poll < kPollsPerSignal; ++poll) {
      if (!has_children_left()) {
        return {};
      }
      for (const int pid : living_descendants()) {
        if (std::ranges::find(signalled, pid) == signalled.end()) {
          kill(pid, signal);
          signalled.push_back(pid);
        }
      }
      std::this_thread::sleep_for(kStopPoll);
    }
  }
  return living_descendants();
}

}  // namespace runbook
