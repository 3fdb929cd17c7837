#pragma once
// A real server that a script of tests/real starts. It ends with the test, however that ends.

#include <signal.h>
#include <sys/wait.h>

#include <chrono>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include "tests/support/program.h"
#include "tests/support/real_cache.h"

namespace runbook::test {

class ServerProcess {
 public:
  /// `script`: "nomad_agent.sh"
  explicit ServerProcess(const std::string& script, Environment environment = {})
      : pid_(start_program({"setpriv", "--pdeathsig", "TERM", "sh",
                            SOURCE_FOLDER "/tests/real/" + script, folder.path().string()},
                           folder.path(), with_cache(std::move(environment)))) {
    while (!std::filesystem::exists(folder.path() / "ready")) {
      if (waitpid(pid_, nullptr, WNOHANG) != 0) {
        throw std::runtime_error(script + ": " + folder.read("background.out"));
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
  }
  ~ServerProcess() {
    kill(pid_, SIGTERM);
    wait_for(pid_);
  }
  /// The first line of a file of its folder.
  std::string line(const std::string& file) const {
    const std::string text = folder.read(file);
    return text.substr(0, text.find('\n'));
  }

  const Folder folder;

 private:
  static Environment with_cache(Environment environment) {
    environment["RUNBOOK_REAL_CACHE"] = real_cache().string();
    return environment;
  }

  const int pid_;
};

}  // namespace runbook::test
