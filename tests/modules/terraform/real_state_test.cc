// States and locks of a real terraform: the second tier.
#include "tests/modules/terraform/real_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("A state that could not be stored is stored by the resume", "[.terraform]") {
  StateServer server;
  const Project project(server.backend() + kTwo);
  server.stores = false;
  const Ran ran = project.approve();
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3509"));
  REQUIRE(project.has("infra/errored.tfstate"));
  CHECK_THAT(ran.err, ContainsSubstring("infra/errored.tfstate"));
  CHECK(std::filesystem::status(project.folder.path() / "infra/errored.tfstate").permissions() ==
        (std::filesystem::perms::owner_read | std::filesystem::perms::owner_write));
  CHECK_THAT(project.type({"resume", "@last"}).err,
             ContainsSubstring("cannot be pushed to the backend"));
  server.stores = true;
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK_FALSE(project.has("infra/errored.tfstate"));
  CHECK(project.ledger() == "first\nsecond\n");
  CHECK(server.known().size() == 2);
}

TEST_CASE("A state that terraform could only print is in no log, and is stored by the resume",
          "[.terraform]") {
  StateServer server;
  const Project project(server.backend() + R"(
resource "terraform_data" "first" {
  input = "hunter2-in-the-state"
  provisioner "local-exec" { command = "echo first >> ledger; mkdir errored.tfstate" }
}
)");
  server.stores = false;
  const Ran ran = project.approve();
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3509") && ContainsSubstring("printed.tfstate") &&
                          !ContainsSubstring("\"serial\""));
  const Ran logged = run_program({"grep", "-rl", "--include=*.log", "\"serial\"", ".runbook"},
                                 project.folder.path());
  CHECK(logged.out.empty());
  std::filesystem::remove(project.folder.path() / "infra/errored.tfstate");
  server.stores = true;
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.ledger() == "first\n");
  CHECK(server.known().size() == 1);
}

TEST_CASE("A lock is freed by its id, and only if it is held", "[.terraform]") {
  StateServer server;
  const Project project(server.backend(), R"(
step("another", function() return infra:unlock("not-this-one") end)
step("plan", function() return infra:plan() end)
)",
                        ", lock_timeout = \"0s\"");
  server.lock(R"({"ID":"1f0c8e2a-0000-4000-8000-000000000000","Who":"ada@web1"})");
  const Ran ran = project.type({"run", "r.lua"});
  CHECK(ran.exit == 20);
  CHECK_THAT(ran.err, ContainsSubstring("RB3504") &&
                          ContainsSubstring("force-unlock 1f0c8e2a-0000-4000-8000-000000000000"));
  CHECK(server.is_locked());
  project.folder.write("free.lua", R"(local terraform = require "terraform"
step("free", function()
  return terraform.unlock { "1f0c8e2a-0000-4000-8000-000000000000", cwd = "infra" }
end)
)");
  const Ran freed = project.type({"run", "free.lua"});
  INFO(freed.err);
  CHECK(freed.exit == 0);
  CHECK_FALSE(server.is_locked());
}

TEST_CASE("A workspace that is misspelled is refused, and not created", "[.terraform]") {
  const Project project(kTwo);
  REQUIRE(project.terraform({"init"}).exit == 0);
  REQUIRE(project.terraform({"workspace", "new", "staging"}).exit == 0);
  project.folder.write("typo.lua", R"(local terraform = require "terraform"
local infra = terraform.workspace { cwd = "infra", workspace = "stagin" }
step("plan", function() return infra:plan() end)
)");
  const Ran ran = project.type({"run", "typo.lua"});
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3503") && ContainsSubstring("did you mean staging?"));
  CHECK_THAT(project.terraform({"workspace", "list"}).out, !ContainsSubstring("stagin\n"));
}
