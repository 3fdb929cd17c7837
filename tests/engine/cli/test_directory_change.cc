// A run that is resumed in a copy of its project. left_files_test.mjs has the details.

#include <filesystem>
#include <string>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

TEST_CASE("a copy with another recipe and other files needs both flags", "[cli][paths]") {
  const Folder folder;
  const std::string recipe =
      "step('bump', function() require('fs').write('version', '2') end)\ngate 'go'\n";
  std::filesystem::create_directories(folder.path() / "a/.git");
  folder.write("a/r.lua", recipe);
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path() / "a").exit == 10);
  REQUIRE(run_program({"cp", "-a", "a", "b"}, folder.path()).exit == 0);
  folder.write("b/r.lua", recipe + "log 'edited'\n");
  folder.write("b/version", "1");
  const std::filesystem::path copy = folder.path() / "b";
  CHECK_THAT(run_runbook({"resume"}, copy).err, ContainsSubstring("RB1226"));
  CHECK_THAT(run_runbook({"resume", "--accept-changes"}, copy).err, ContainsSubstring("RB1225"));
  CHECK(run_runbook({"resume", "--accept-changes", "--accept-files"}, copy).exit == 10);
  CHECK(run_runbook({"resume", "--approve", "go"}, copy).exit == 0);
}
