// One file that is several programs, by the name that it was started with (../README.md).
#include <filesystem>
#include <string>
#include <vector>

#include "tests/fakes/teranode/program/cli.h"
#include "tests/fakes/teranode/program/daemon.h"
#include "tests/fakes/teranode/program/dependencies.h"

int main(int argc, char* argv[]) {
  using namespace teranode;
  const std::string name = std::filesystem::path(argv[0]).filename();
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (name == "teranode-cli") {
    return run_cli(arguments);
  }
  return name == "teranode.run" ? run_daemon(arguments) : run_dependency(name, arguments);
}
