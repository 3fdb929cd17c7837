// The search of PATH, and the programs that save their work at the first signal.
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

TEST_CASE("The search of PATH skips relative entries and files that cannot run", "[process]") {
  namespace fs = std::filesystem;
  const TemporaryFolder folder;
  const std::string top = folder.path().string();
  for (const char* directory : {"plain", "with space", "directory/tool"}) {
    fs::create_directories(folder.path() / directory);
  }
  for (const char* file : {"tool", "plain/tool", "with space/tool"}) {
    std::ofstream(folder.path() / file) << "#!/bin/sh\n";
  }
  fs::permissions(top + "/tool", fs::perms::owner_all);
  fs::permissions(top + "/with space/tool", fs::perms::owner_all);
  const fs::path before = fs::current_path();
  fs::current_path(top);
  for (const char* path :
       {"", ":", ".", ":/absent", "/absent::/absent", "/absent:", "with space"}) {
    INFO(path);
    CHECK_FALSE(find_program("tool", path).has_value());
  }
  CHECK(find_program("tool", ":" + top + "/plain::" + top + "/directory:.:" + top +
                                 "/with space:" + top) == fs::path(top + "/with space/tool"));
  fs::current_path(before);
}
