// The module as recipes meet it: by the real program, with a stand-in for terraform.
#include <stdlib.h>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

namespace {

/// A project whose terraform always plans to replace terraform_data.db.
class ReplacingProject {
 public:
  explicit ReplacingProject(const std::string& apply) {
    const std::filesystem::path shown =
        std::filesystem::path(__FILE__).parent_path() / "recorded" / "show-rest.out";
    const auto program = folder.write("bin/terraform", R"(#!/bin/sh
case $1 in
state) echo '{ "lineage": "1f0c", "serial": 3 }' ;;
plan)
  for word; do
    case $word in -out=*) echo "secret values" >"${word#-out=}" ;; esac
  done
  exit 2 ;;
show) cat ')" + shown.string() + R"(' ;;
apply) echo applied >>applied ;;
esac
)");
    std::filesystem::permissions(program, std::filesystem::perms::owner_all);
    environment["PATH"] = program.parent_path().string() + ":" + getenv("PATH");
    write(apply);
  }
  void write(const std::string& apply) const {
    folder.write("r.lua", R"(local infra = require("terraform").workspace {}
local planned = step("plan", function() return infra:plan() end)
local seen = gate "go live"
step("apply", function() return )" +
                              apply + " end)\n");
  }
  Ran type(const std::vector<std::string>& arguments) const {
    return run_runbook(arguments, folder.path(), environment);
  }
  /// The files of saved plans, of all runs.
  std::string plans() const {
    return run_program({"find", ".runbook", "-path", "*/until_end/*"}, folder.path()).out;
  }
  bool is_applied() const { return std::filesystem::exists(folder.path() / "applied"); }

  const Folder folder;
  Environment environment;
};

}  // namespace

TEST_CASE("A gate that did not show the plan approves nothing of it", "[terraform]") {
  const ReplacingProject project("infra:apply(planned, { approved = seen })");
  const Ran refused = project.type({"run", "r.lua", "--approve", "go live"});
  CHECK(refused.exit == 1);
  CHECK_THAT(refused.err,
             ContainsSubstring("RB3505") &&
                 ContainsSubstring(
                     "terraform_data.db (replace), and the approval is for a different plan") &&
                 ContainsSubstring("infra:apply(infra:approve(planned))"));
  CHECK_FALSE(project.is_applied());
  project.write("infra:apply(infra:approve(planned))");
  const Ran resumed =
      project.type({"resume", "@last", "--approve", "apply/approve infrastructure"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.is_applied());
}

TEST_CASE("A saved plan that is never applied goes when its run ends", "[terraform]") {
  const ReplacingProject project("planned.lost");
  const Ran waiting = project.type({"run", "r.lua"});
  INFO(waiting.err);
  REQUIRE(waiting.exit == 10);
  CHECK_FALSE(project.plans().empty());
  CHECK(project.type({"deny", "@last", "go live"}).exit == 0);
  const Ran cancelled = project.type({"cancel", "@last"});
  INFO(cancelled.err);
  CHECK(project.plans().empty());
  const Ran ran = project.type({"run", "r.lua", "--approve", "go live"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(project.plans().empty());
}

TEST_CASE("tofu 1.9 applies a saved plan with the encryption's variables in its environment",
          "[terraform]") {
  const Folder folder;
  const auto program = folder.write("bin/tofu", R"(#!/bin/sh
case $1 in
version) echo 'OpenTofu v1.9.1' ;;
plan) for word; do case $word in -out=*) echo plan >"${word#-out=}" ;; esac; done; exit 2 ;;
show) echo '{ "variables": { "phrase": { "value": "open sesame" }, "size": { "value": 2 } } }' ;;
apply)
  case $* in *-var*) echo "Error: Can't set variables when applying a saved plan" >&2; exit 1 ;; esac
  env | grep ^TF_VAR_ >given ;;
esac
)");
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  folder.write("main.tf", R"(terraform {
  encryption {
    key_provider "pbkdf2" "main" { passphrase = var.phrase }
  }
})");
  folder.write("r.lua", R"(step("apply", function()
  require("terraform").apply { program = "tofu", create = true }
end))");
  const Ran ran = run_runbook({"run", "r.lua"}, folder.path(),
                              {{"PATH", program.parent_path().string() + ":" + getenv("PATH")}});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(folder.read("given") == "TF_VAR_phrase=open sesame\n");
}
