// A recipe is started by its file, or by the name that it gives itself; and an option that there is
// not is not answered with its opposite.

#include "tests/engine/cli/recorded.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("a recipe is started by the name that it gives itself, unless two have it", "[cli]") {
  const Folder folder;
  folder.write("release.lua", "recipe { name = 'web/release' } output { done = 'release' }\n");
  CHECK(run_runbook({"list"}, folder.path()).out == "release.lua  web/release\n");
  CHECK(run_runbook({"run", "web/release"}, folder.path()).out == "done: release\n");
  folder.write("other.lua", "recipe { name = 'web/release' } output { done = 'other' }\n");
  const Ran refused = run_runbook({"run", "web/release"}, folder.path());
  CHECK(refused.exit == 3);
  CHECK_THAT(refused.err, ContainsSubstring("other.lua, release.lua"));
  folder.write("web/release.lua", "output { done = 'file' }\n");
  CHECK(run_runbook({"run", "web/release"}, folder.path()).out == "done: file\n");
}

TEST_CASE("An option that would only look is not answered with one that acts", "[cli][names]") {
  const Folder folder;
  write_project(folder.path());
  const Ran ran = run_runbook({"run", "deploy", "--check"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK_THAT(ran.err, !ContainsSubstring("did you mean") && !ContainsSubstring("--rerun") &&
                          ContainsSubstring("runbook plan RECIPE"));
}
