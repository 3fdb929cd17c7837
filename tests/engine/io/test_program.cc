// Which programs count as those that save their work at the first signal.
#include <signal.h>

#include <fstream>

#include "engine/io/process/program.h"
#include "tests/engine/io/process_fixture.h"
#include "tests/support/catch.h"
#include "tests/support/temporary_folder.h"

using namespace runbook;

TEST_CASE_METHOD(ProcessFixture, "Who only reads a file called terraform is not terraform",
                 "[process]") {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "terraform") << "text\n";
  ProcessSpec reader = spec({"tail", "terraform", "-f"});
  reader.cwd = folder.path();
  reader.timeout = std::chrono::seconds{20};
  bool is_saving = true;
  reader.on_line = [&](Stream, std::string_view) {
    const int pid = processes.alive().front();
    is_saving = is_saving_program(pid);
    kill(pid, SIGKILL);
  };
  run(std::move(reader));
  CHECK_FALSE(is_saving);
}
