// The primitives with a real terraform, and with tofu: the second tier.
#include <signal.h>

#include "engine/module/module.h"
#include "modules/modules.h"
#include "tests/modules/example.h"
#include "tests/modules/terraform/real_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

std::string either_program() {
  return GENERATE(as<std::string>(), "terraform", "tofu");
}

/// Older versions too: terraform 0.12 only once its providers are built.
std::string any_program() {
  std::vector<std::string> programs{"terraform", "tofu", "terraform-1.5"};
  if (std::filesystem::exists(real_cache() /
                              "conda/terraform012/bin/terraform-provider-null_v1.0.0")) {
    programs.emplace_back(Project::kOldest);
  } else {
    WARN("SKIPPED: terraform 0.12 needs its providers (terraform012_providers)");
  }
  return GENERATE_COPY(from_range(programs));
}

/// Stands before the real program, and kills the engine once: before it applies, while it waits for
/// the file `go`, or after it.
void kill_engine_once(Project& project, const std::string& moment) {
  const std::string path = project.environment.at("PATH");
  const std::string real = path.substr(0, path.find(':')) + "/" + project.program;
  const auto program = project.folder.write("bin/" + project.program, R"(#!/bin/sh
[ "$1" = apply ] && mkdir "$0.killed" 2>/dev/null || exec )" + real + R"( "$@"
trap '' INT
engine=$(cut -d ' ' -f 4 "/proc/$PPID/stat") # that of the shell which this runs in
case )" + moment + R"( in
before) kill -9 "$engine"; exit 1 ;;
during) { until [ -e begun ]; do sleep 0.05; done; kill -9 "$engine"; } & ;;
esac
)" + real + R"( "$@"
status=$?
[ )" + moment + R"( != after ] || kill -9 "$engine"
exit $status
)");
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  project.environment["PATH"] = program.parent_path().string() + ":" + path;
}

}  // namespace

TEST_CASE("A plan is approved and applied, and then there is nothing to do", "[.terraform]") {
  const Project project(kTwo, kPlanned, "", any_program());
  const Ran waiting = project.type({"run", "r.lua"});
  CHECK(waiting.exit == 10);
  CHECK_THAT(waiting.err + waiting.out,
             ContainsSubstring("create ") && ContainsSubstring(".first"));
  CHECK(project.ledger().empty());
  const Ran ran = project.type({"resume", "@last", "--approve", Project::kGate});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(project.ledger() == "first\nsecond\n");
  CHECK(project.outputs().at("done").at("add") == 2);
  const Ran again = project.type({"run", "r.lua"});
  INFO(again.err);
  CHECK(again.exit == 0);
  CHECK(project.outputs().at("planned").at("empty") == true);
  CHECK(project.ledger() == "first\nsecond\n");
}

TEST_CASE("What somebody has changed outside of terraform is named by the plan", "[.terraform]") {
  const Project project(R"(
resource "local_file" "page" {
  filename = "page.html"
  content  = "hello"
}
)",
                        kPlanned, "", either_program());
  const Ran first = project.approve();
  INFO(first.err);
  REQUIRE(first.exit == 0);
  CHECK(project.folder.read("infra/page.html") == "hello");
  CHECK(project.outputs().at("planned").at("drift").empty());
  std::filesystem::remove(project.folder.path() / "infra/page.html");
  const Ran second = project.approve();
  INFO(second.err);
  CHECK(second.exit == 0);
  CHECK(project.outputs().at("planned").at("drift") == Json::array({"local_file.page"}));
  CHECK(project.folder.read("infra/page.html") == "hello");
}

TEST_CASE("Whenever the engine is killed, all is done once, and nobody is asked", "[.terraform]") {
  const bool destroys = GENERATE(false, true);
  const std::string moment = GENERATE(as<std::string>(), "before", "during", "after");
  Project project(destroys ? R"(
resource "terraform_data" "first" {
  provisioner "local-exec" {
    when    = destroy
    command = "touch begun; [ -e go ] || sleep 60; echo gone >> ledger"
  }
}
)"
                           : R"(
resource "terraform_data" "first" {
  provisioner "local-exec" { command = "echo first >> ledger" }
}
resource "terraform_data" "second" {
  depends_on = [terraform_data.first]
  provisioner "local-exec" { command = "touch begun; [ -e go ] || sleep 60; echo second >> ledger" }
}
)",
                  destroys
                      ? "step('remove', function() return infra:destroy { may_lose = { '*' } } end)"
                      : kPlanned,
                  "", any_program());
  INFO(project.program << ", " << moment << (destroys ? " a destroy" : " an apply"));
  if (destroys) {
    REQUIRE(project.terraform({"init"}).exit == 0);
    REQUIRE(project.terraform({"apply", "-auto-approve"}).exit == 0);
  }
  if (moment != "during") {
    project.folder.write("infra/go", "");
  }
  kill_engine_once(project, moment);
  const Ran killed = project.type(
      destroys ? std::vector<std::string>{"run", "r.lua"}
               : std::vector<std::string>{"run", "r.lua", "--approve", Project::kGate});
  INFO(killed.err);
  REQUIRE(killed.exit == 128 + SIGKILL);
  project.folder.write("infra/go", "");
  if (moment == "after" && !destroys) {  // whatever others do with the state meanwhile
    project.configure("other.tf", "resource \"terraform_data\" \"other\" {}\n");
    CHECK(project.terraform({"apply", "-auto-approve", "-input=false"}).exit == 0);
  }
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.ledger() == (destroys ? "gone\n" : "first\nsecond\n"));
  CHECK(project.terraform({"state", "list"}).out.empty() == destroys);
}

TEST_CASE("What a killed terraform may have made is named, and never made again unasked",
          "[.terraform]") {
  const bool imports = GENERATE(false, true);
  const Project project(R"(
resource "terraform_data" "first" {
  provisioner "local-exec" { command = "echo first >> ledger" }
}
resource "terraform_data" "second" {
  depends_on = [terraform_data.first]
  provisioner "local-exec" { command = "[ -e go ] || { kill -9 $PPID; exit 1; }; echo second >> ledger" }
}
)");
  const Ran ran = project.approve();
  INFO(ran.err);
  CHECK(ran.exit == 11);
  CHECK_THAT(ran.err, ContainsSubstring("killed while creating terraform_data.second") &&
                          ContainsSubstring("cd infra && terraform import"));
  CHECK_THAT(ran.err, !ContainsSubstring("while creating terraform_data.first"));
  CHECK(project.type({"resume", "@last"}).exit == 11);
  project.folder.write("infra/go", "");
  project.folder.write("infra/errored.tfstate", "{\n  \"version\": 4,\n  \"li");  // it was writing
  if (imports) {
    const Ran imported = project.terraform({"import", "terraform_data.second", "another"});
    INFO(imported.err);
    REQUIRE(imported.exit == 0);
  }
  const Ran resumed = imports ? project.type({"resume", "@last"})
                              : project.type({"resume", "@last", "--rerun", "apply"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.terraform({"state", "list"}).out ==
        "terraform_data.first\nterraform_data.second\n");
  CHECK(project.ledger() == (imports ? "first\n" : "first\nsecond\n"));
}

TEST_CASE("A change that failed is named, and the rest is done when its cause is mended",
          "[.terraform]") {
  const bool edited = GENERATE(false, true);
  const Project project(R"(
resource "terraform_data" "first" {
  provisioner "local-exec" { command = "echo first >> ledger" }
}
resource "terraform_data" "second" {
  depends_on = [terraform_data.first]
  provisioner "local-exec" { command = "test -e mended && echo second >> ledger" }
}
)");
  const Ran ran = project.approve();
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3508") &&
                          ContainsSubstring("1 of 2 changes were applied") &&
                          ContainsSubstring("terraform_data.second"));
  project.folder.write("infra/mended", "");
  if (edited) {
    project.folder.write("infra/more.tf", "resource \"terraform_data\" \"third\" {}\n");
    CHECK(project.type({"resume", "@last"}).exit == 11);
    const Ran asked = project.type({"resume", "@last", "--reuse", "plan"});
    INFO(asked.err);
    CHECK(asked.exit == 10);
    CHECK_THAT(asked.err, ContainsSubstring("create terraform_data.third") &&
                              !ContainsSubstring("replace terraform_data.second"));
  }
  const std::string left = std::string("apply/") + Project::kGate + ": what is left";
  const Ran resumed = edited ? project.type({"resume", "@last", "--approve", left})
                             : project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.ledger() == "first\nsecond\n");
}

TEST_CASE("What a plan loses is lost only if the recipe names it", "[.terraform]") {
  const Project project(
      "resource \"terraform_data\" \"db\" { triggers_replace = var.size }\n"
      "variable \"size\" { default = 1 }\n",
      R"(
step("apply", function() return infra:apply {} end)
step("remove", function() return infra:destroy { may_lose = { "terraform_data.*" } } end)
)");
  REQUIRE(project.terraform({"init"}).exit == 0);
  REQUIRE(project.terraform({"apply", "-auto-approve", "-var", "size=0"}).exit == 0);
  const Ran refused = project.type({"run", "r.lua"});
  CHECK(refused.exit == 1);
  CHECK_THAT(
      refused.err,
      ContainsSubstring("RB3505") &&
          ContainsSubstring("the plan has destructive changes to terraform_data.db (replace)"));
  const std::string recipe = project.folder.read("r.lua");
  project.folder.write("r.lua", std::string(recipe).replace(recipe.find("apply {}"), 8,
                                                            "apply { may_lose = { \"*.db\" } }"));
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.terraform({"state", "list"}).out.empty());
}

TEST_CASE("Secret variables, credentials and outputs are in no argument, log, journal or error",
          "[.terraform]") {
  StateServer server;
  Project project(server.backend() + R"(
variable "token" { sensitive = true }
resource "terraform_data" "web" {
  input = var.token
  provisioner "local-exec" {
    command = "cat /proc/[0-9]*/cmdline > arguments; printenv TOKEN_OF_WEB | wc -c > size"
    environment = { TOKEN_OF_WEB = var.token }
  }
}
output "login" {
  value = { user = "administrator", password = "${var.token}-made" }
  sensitive = true
}
)",
                  std::string(kPlanned) + R"(
local login = step("read", function() return infra:output().login end)
step("use", function()
  require("process").run { "sh", "-c", "echo $P > used; echo $P", env = { P = login.password }, idempotent = true }
end)
step("fail", function() fail("with " .. login.password) end)
)",
                  ", vars = { token = secret(\"token\", { env = \"TOKEN\" }) },"
                  " env = { TF_HTTP_USERNAME = \"ci\","
                  " TF_HTTP_PASSWORD = secret(\"backend\", { env = \"BACKEND\" }) }",
                  either_program());
  project.folder.write("infra/terraform.tfvars", "token = \"another\"\n");
  project.environment["TOKEN"] = "hunter2-hunter2";
  project.environment["BACKEND"] = "hunter2-of-the-backend";
  const Ran ran = project.approve();
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK(project.folder.read("infra/size") == "16\n");
  CHECK(project.folder.read("used") == "hunter2-hunter2-made\n");
  CHECK_THAT(ran.err + ran.out, !ContainsSubstring("hunter2"));
  CHECK_THAT(project.folder.read("infra/arguments"), !ContainsSubstring("hunter2"));
  CHECK(run_program({"grep", "-rlaF", "--exclude=used", "hunter2", "."}, project.folder.path())
            .out.empty());
  CHECK(run_program({"find", ".runbook", "-path", "*/until_end/*"}, project.folder.path())
            .out.empty());
}

TEST_CASE("The examples of terraform's primitives run", "[.terraform]") {
  for (const Function& function : terraform_module().functions) {
    const Project project(R"(
variable "size" { default = 1 }
resource "terraform_data" "web" { triggers_replace = var.size }
output "address" { value = "192.0.2.7" }
)");
    REQUIRE(project.terraform({"init"}).exit == 0);
    REQUIRE(project.terraform({"apply", "-auto-approve"}).exit == 0);
    project.folder.write("infra/more.tf", "resource \"terraform_data\" \"more\" {}\n");
    std::string example = example_of("terraform", function.name);
    std::vector<std::string> arguments{"run", "example.lua"};
    const std::string by = ", { by = \"@ops\" }";  // nobody here is one of them
    if (const std::size_t at = example.find(by); at != std::string::npos) {
      example.erase(at, by.size());
      arguments.insert(arguments.end(), {"--approve", Project::kGate});
    }
    project.folder.write("example.lua", example);
    const Ran ran = project.type(arguments);
    INFO(function.name << "\n" << ran.err);
    CHECK(ran.exit == 0);
  }
}
