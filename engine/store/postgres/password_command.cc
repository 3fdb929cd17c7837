#include "engine/store/postgres/password_command.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <system_error>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/fs/memory_file.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/store_variables.h"
#include "engine/io/process/added_variables.h"
#include "engine/io/process/launcher.h"
#include "engine/io/process/program.h"

namespace runbook::postgres {
namespace {

[[noreturn]] void reject_password_command(const std::string& problem) {
  throw Error(Code::store_unreachable,
              fmt::format("{} {}", kStatePasswordCommandVariable, problem));
}

bool exceeds_password_size(const FileDescriptor& output) {
  struct stat status {};
  return fstat(output.get(), &status) == 0 && status.st_size > 65'536;
}

void wait_for_password_command(const LaunchResult& child, const FileDescriptor& output,
                               std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  pollfd process{.fd = child.pidfd, .events = POLLIN, .revents = 0};
  bool has_ended = false;
  while (!has_ended && std::chrono::steady_clock::now() < deadline &&
         !exceeds_password_size(output)) {
    has_ended = poll(&process, 1, 20) > 0;
  }
  if (!has_ended) {
    kill(-child.pid, SIGKILL);
  }
  int status = 0;
  while (waitpid(child.pid, &status, 0) < 0 && errno == EINTR) {
  }
  if (exceeds_password_size(output)) {
    reject_password_command("printed more than 64 KiB");
  }
  if (!has_ended) {
    reject_password_command(fmt::format("did not finish within {} ({})", format_duration(timeout),
                                        kStatePasswordTimeoutVariable));
  }
  if (status != 0) {
    reject_password_command(WIFEXITED(status)
                                ? fmt::format("exited with status {}", WEXITSTATUS(status))
                                : fmt::format("was ended by signal {}", WTERMSIG(status)));
  }
}

}  // namespace

std::string run_password_command(const std::string& command, const std::filesystem::path& directory,
                                 std::chrono::milliseconds timeout) {
  Environment environment = Environment::inherited();
  for (const auto& added : added_variables()) {  // a reconnection must log in as the first one did
    environment.unset(added.first);
  }
  if (const char* user = std::getenv(kStateUserVariable)) {
    environment.set(kStateUserVariable, user);
  }
  // The command may contain a token, so it is not an argument.
  const FileDescriptor script = memory_file(command);
  const std::array<const char*, 3> argv{"sh", "/proc/self/fd/3", nullptr};
  const FileDescriptor nothing(open("/dev/null", O_RDWR | O_CLOEXEC));
  const FileDescriptor output = memory_file("");
  std::error_code absent;  // a job connects before it has its files
  const LaunchPlan plan{
      .executable = "/bin/sh",
      .argv = argv.data(),
      .envp = environment.pointers(),
      .cwd = std::filesystem::is_directory(directory, absent) ? directory.c_str() : "/",
      .streams = {nothing.get(), output.get(), nothing.get()},
      .attached = script.get(),
      .report = {},
      .death_signal = SIGKILL};
  std::signal(SIGCHLD, SIG_DFL);  // if it were ignored, the exit status would be lost
  const LaunchResult child = launch(plan);
  const FileDescriptor pidfd(child.pidfd);
  if (child.error != 0) {
    throw_launch_failed("/bin/sh", plan, child);
  }
  wait_for_password_command(child, output, timeout);
  std::string password = without_line_end(read_file(descriptor_path(output)));
  if (password.empty() || password.find('\n') != std::string::npos) {
    reject_password_command(password.empty() ? "printed nothing" : "printed several lines");
  }
  return password;
}

}  // namespace runbook::postgres
