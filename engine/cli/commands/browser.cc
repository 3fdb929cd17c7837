#include "engine/cli/commands/browser.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "engine/io/process/launcher.h"
#include "engine/io/process/program.h"

namespace runbook {
namespace {

constexpr const char* kOpenBrowserScript = R"sh((
  read -r url <&3 || exit
  if [ -z "$BROWSER$DISPLAY$WAYLAND_DISPLAY" ] || ! command -v "${BROWSER:-xdg-open}" >/dev/null; then
    echo 'note: no browser was found; open the URL yourself' >&2
    exit
  fi
  page=$(mktemp --suffix .html) || exit
  printf '<meta http-equiv="refresh" content="0;url=%s">' "$url" >"$page"
  exec </dev/null >/dev/null 2>&1 3<&-
  "${BROWSER:-xdg-open}" "$page" &
  sleep 30
  rm -f "$page"
) &)sh";

}  // namespace

Browser::Browser() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
    throw_spawn_failed("sh", "cannot create a pipe", errno);
  }
  const FileDescriptor read_end(ends[0]);
  pipe_ = FileDescriptor(ends[1]);
  Environment environment = Environment::inherited();
  const std::array<const char*, 4> argv{"sh", "-c", kOpenBrowserScript, nullptr};
  const LaunchPlan plan{.executable = "/bin/sh",
                        .argv = argv.data(),
                        .envp = environment.pointers(),
                        .attached = read_end.get()};
  const LaunchResult launched = launch(plan);
  const FileDescriptor unused(launched.pidfd);
  if (launched.error != 0) {
    throw_launch_failed("sh", plan, launched);
  }
  ::waitpid(launched.pid, nullptr, 0);
}

std::string Browser::pipe_path() const {
  return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(pipe_.get());
}

void Browser::open(const std::string& url) {
  const std::string line = url + "\n";
  if (::write(pipe_.get(), line.data(), line.size()) < 0) {
    throw_spawn_failed("xdg-open", "cannot pass the URL", errno);
  }
}

}  // namespace runbook
