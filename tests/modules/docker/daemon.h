#pragma once
// A real Docker daemon for the cases tagged [.docker] (the second tier), as
// tests/real/docker_daemon.sh starts and describes it. One for all cases of an executable: each
// removes what it has made. Begun by the first that asks for it, it ends with the executable,
// however that ends.

#include <filesystem>
#include <string>
#include <vector>

#include "tests/support/program.h"

namespace runbook::test {

class DockerDaemon {
 public:
  static const DockerDaemon& of_this_executable();
  ~DockerDaemon();
  DockerDaemon(const DockerDaemon&) = delete;
  DockerDaemon& operator=(const DockerDaemon&) = delete;

  /// DOCKER_HOST, DOCKER_CONFIG, and PATH with program() first.
  Environment environment() const;
  /// What docker prints, whatever its exit status.
  std::string docker(std::vector<std::string> arguments) const;
  static std::filesystem::path program();
  /// RUNBOOK_TEST_DOCKER=current selects conda-forge's client instead of the daemon's own.
  static bool uses_current_client();

 private:
  DockerDaemon();

  const Folder folder_;
  int pid_ = 0;
};

}  // namespace runbook::test
