// Integration tests: the content of gates, results and outputs.
#include "tests/modules/terraform/real_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("A failed check is shown by the gate, the terminal and the results", "[.terraform]") {
  const Project project(R"(
resource "terraform_data" "a" { input = "down" }
check "site" {
  assert {
    condition     = terraform_data.a.output == "up"
    error_message = "the site is down"
  }
}
)",
                        kPlanned, "",
                        GENERATE(as<std::string>(), "terraform", "tofu", "terraform-1.5"));
  CAPTURE(project.program);
  const Json failed = Json::array({"check.site: the site is down"});
  const Ran ran = project.approve();
  REQUIRE(ran.exit == 0);
  CHECK_THAT(ran.err, ContainsSubstring("warning: failed check.site: the site is down"));
  CHECK(project.outputs().at("done").at("failed_checks") == failed);
  project.configure("more.tf", "output \"address\" { value = 1 }\n");
  const Ran waiting = project.type({"run", "r.lua"});
  CHECK(waiting.exit == 10);
  CHECK_THAT(waiting.err,
             ContainsSubstring("failed_checks") && ContainsSubstring("create address"));
}

TEST_CASE("A gate names changed attributes, and explains a forgotten resource", "[.terraform]") {
  const Project project(R"(
resource "terraform_data" "web" { input = sensitive("hunter2-old") }
resource "terraform_data" "db" {}
)");
  REQUIRE(project.approve().exit == 0);
  project.configure("main.tf", R"(
resource "terraform_data" "web" { input = sensitive("hunter2-new") }
removed {
  from = terraform_data.db
  lifecycle { destroy = false }
}
)");
  CHECK_THAT(project.type({"run", "r.lua"}).err,
             ContainsSubstring("update terraform_data.web: input") &&
                 ContainsSubstring("keeps running") && !ContainsSubstring("hunter2"));
  project.folder.write("unasked.lua", R"(
step("apply", function() require("terraform").apply { cwd = "infra" } end))");
  CHECK_THAT(project.type({"run", "unasked.lua"}).err,
             ContainsSubstring("RB3505") && ContainsSubstring("(forget: the existing object"));
}

TEST_CASE("Outputs arrive unchanged, and a long secret number is masked", "[.terraform]") {
  const Project project(R"(
output "text" { value = "a\u007fb\u0085c" }
output "db" {
  value     = { user = "app", port = 5432, pin = 8181818181 }
  sensitive = true
}
)",
                        R"(
step("apply", function() infra:apply() end)
output { all = step("read", function() return infra:output { plain = { "user" } } end) }
)");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  const Json all = project.outputs().at("all");
  CHECK(all.at("text") == "a\177b\302\205c");
  CHECK((all.at("db").at("user") == "app" && all.at("db").at("port") == 5432));
  CHECK(all.at("db").contains("pin"));
  CHECK_THAT(all.dump() + ran.err + ran.out, !ContainsSubstring("8181818181"));
}
