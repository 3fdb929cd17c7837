#include "tests/modules/docker/daemon.h"

#include <signal.h>
#include <sys/wait.h>

#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <string_view>
#include <thread>

#include "tests/modules/eth/node.h"

namespace runbook::test {

namespace fs = std::filesystem;

const DockerDaemon& DockerDaemon::of_this_executable() {
  static const DockerDaemon daemon;
  return daemon;
}

DockerDaemon::DockerDaemon() {
  const fs::path script = fs::path(SOURCE_FOLDER) / "tests/real/docker_daemon.sh";
  // The kernel tells the script when this process is killed.
  pid_ = start_program(
      {"setpriv", "--pdeathsig", "TERM", "sh", script.string(), (folder_.path() / "d").string()},
      folder_.path(), {{"RUNBOOK_REAL_CACHE", real_cache().string()}});
  while (!fs::exists(folder_.path() / "d/ready")) {
    if (waitpid(pid_, nullptr, WNOHANG) != 0) {
      pid_ = 0;
      throw std::runtime_error("no Docker daemon: " + folder_.read("background.out"));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

DockerDaemon::~DockerDaemon() {
  kill(pid_, SIGTERM);
  wait_for(pid_);
}

bool DockerDaemon::uses_current_client() {
  const char* client = std::getenv("RUNBOOK_TEST_DOCKER");
  return client != nullptr && std::string_view(client) == "current";
}

fs::path DockerDaemon::program() {
  return real_cache() / (uses_current_client() ? "conda/docker_cli/bin/docker" : "bin/docker");
}

Environment DockerDaemon::environment() const {
  const char* path = std::getenv("PATH");
  return {{"DOCKER_HOST", "unix://" + (folder_.path() / "d/socket").string()},
          {"DOCKER_CONFIG", (folder_.path() / "d/config").string()},
          {"PATH", program().parent_path().string() + ":" + (real_cache() / "bin").string() + ":" +
                       (path == nullptr ? "" : path)}};
}

std::string DockerDaemon::docker(std::vector<std::string> arguments) const {
  arguments.insert(arguments.begin(), program().string());
  const Ran ran = run_program(arguments, folder_.path(), environment());
  return ran.out + ran.err;
}

}  // namespace runbook::test
