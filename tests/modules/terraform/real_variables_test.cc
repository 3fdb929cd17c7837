// Integration tests: input variables reach every command that needs them.
#include "tests/modules/terraform/real_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kApply = "step('apply', function() return infra:apply() end)\n";

// The provisioner fails until the file `go` exists.
constexpr const char* kEphemeral = R"(
variable "mode" {
  ephemeral = true
  default   = "default"
}
variable "size" { default = 1 }
resource "terraform_data" "a" {
  input = var.size
  provisioner "local-exec" { command = "echo ${var.mode} >> ledger; test -e go" }
}
)";

}  // namespace

TEST_CASE("Variables select the state that tofu reads and changes", "[.terraform]") {
  const Project project(R"(
variable "stage" { default = "dev" }
terraform {
  backend "local" { path = "${var.stage}.tfstate" }
}
resource "terraform_data" "a" {}
output "stage" { value = var.stage }
)",
                        std::string(kApply) + R"(
step('forget', function() infra:run { 'state', 'rm', 'terraform_data.a' } end)
step('unlock', function() infra:unlock() end)
output { stage = step('read', function() return infra:output().stage end) }
)",
                        ", var_files = { 'prod.tfvars' }", "tofu");
  REQUIRE(project.terraform({"init"}).exit == 0);
  REQUIRE(project.terraform({"apply", "-auto-approve"}).exit == 0);
  const std::string dev = project.folder.read("infra/dev.tfstate");
  CHECK_THAT(project.type({"run", "r.lua"}).err, ContainsSubstring("prod.tfvars does not exist"));
  project.configure("prod.tfvars", "stage = \"prod\"\n");
  CHECK_THAT(project.type({"run", "r.lua", "--fresh"}).err,
             ContainsSubstring("rm infra/.terraform/terraform.tfstate") &&
                 !ContainsSubstring("-migrate-state"));
  std::filesystem::remove(project.folder.path() / "infra/.terraform/terraform.tfstate");
  const Ran ran = project.type({"run", "r.lua", "--fresh"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(project.outputs().at("stage") == "prod");
  CHECK(project.folder.read("infra/dev.tfstate") == dev);
}

TEST_CASE("The passphrase of tofu's state encryption may come from vars or the shell",
          "[.terraform]") {
  const bool is_inherited = GENERATE(false, true);
  Project project(R"(
variable "passphrase" { sensitive = true }
terraform {
  encryption {
    key_provider "pbkdf2" "main" {
      passphrase = var.passphrase
      iterations = 200000
    }
    method "aes_gcm" "main" { keys = key_provider.pbkdf2.main }
    state { method = method.aes_gcm.main }
    plan { method = method.aes_gcm.main }
  }
}
output "answer" { value = 42 }
)",
                  std::string(kApply) +
                      "output { a = step('read', function() return infra:output().answer end) }",
                  is_inherited ? "" : ", vars = { passphrase = secret('p', { env = 'P' }) }",
                  "tofu");
  project.environment[is_inherited ? "TF_VAR_passphrase" : "P"] = "correct horse battery staple";
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(project.outputs().at("a") == 42);
}

TEST_CASE("A const variable selects the source of a module", "[.terraform]") {
  const Project project(R"(
variable "source_name" {
  type  = string
  const = true
}
module "chosen" { source = "./${var.source_name}" }
output "name" { value = module.chosen.name }
)",
                        std::string(kApply) + R"(
step('validate', function() infra:run { 'validate', reads = true } end)
output { name = step('read', function() return infra:output().name end) }
)",
                        ", vars = { source_name = 'blue' }");
  project.configure("blue/main.tf", "output \"name\" { value = \"blue\" }\n");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(project.outputs().at("name") == "blue");
}

TEST_CASE("An ephemeral variable reaches apply, and the apply of the rest", "[.terraform]") {
  const std::string program = GENERATE(as<std::string>(), "terraform", "tofu");
  const std::string source = GENERATE(as<std::string>(), "file", "environment");
  CAPTURE(program, source);
  Project project(kEphemeral, kPlanned,
                  source == "file" ? ", var_files = { 'prod.tfvars' }, vars = { size = 3 }" : "",
                  program);
  project.configure("prod.tfvars", "size = 2\nmode = \"prod\" # comment\n");
  if (source == "environment") {
    project.environment["TF_VAR_mode"] = "prod";
  }
  CHECK_THAT(project.approve().err, ContainsSubstring("RB3508"));
  project.configure("go", "");
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.ledger() == "prod\nprod\n");
}

TEST_CASE("An ephemeral variable that has lost its value is not replaced by its default",
          "[.terraform]") {
  Project project(kEphemeral, kPlanned, "", "tofu");
  project.environment["TF_VAR_mode"] = "prod";
  REQUIRE(project.type({"run", "r.lua"}).exit == 10);
  project.environment.erase("TF_VAR_mode");
  CHECK_THAT(project.type({"resume", "@last", "--approve", Project::kGate}).err,
             ContainsSubstring("RB3501") && ContainsSubstring("TF_VAR_mode"));
  CHECK(project.ledger().empty());
  project.environment["TF_VAR_mode"] = "prod";
  project.configure("go", "");
  CHECK(project.type({"resume", "@last"}).exit == 0);
  CHECK(project.ledger() == "prod\n");
}

TEST_CASE("A saved plan is applied with its own values of every type", "[.terraform]") {
  Project project(R"(
variable "zones" { type = set(string) }
variable "count_text" { type = number }
variable "ratio" { default = 0.1 }
variable "nothing" { default = null }
variable "fallback" {
  default  = "x"
  nullable = false
}
variable "server" { type = object({ name = string, size = optional(number, 2) }) }
variable "tags" {
  type    = map(list(string))
  default = { a = ["b"] }
}
output "name" { value = var.server.name }
)",
                  std::string(kPlanned) +
                      "output { name = step('read', function() return infra:output().name end) }",
                  ", var_files = { 'a.tfvars' }, vars = { server = { name = '${web}' } }", "tofu");
  project.configure("terraform.tfvars", "server = { name = \"other\" }\n");
  project.configure("a.tfvars", "zones = [\"b\", \"a\", \"b\"]\nratio = 0.3\nfallback = null\n");
  project.environment["TF_VAR_count_text"] = "2";
  REQUIRE(project.type({"run", "r.lua"}).exit == 10);
  std::filesystem::remove(project.folder.path() / "infra/a.tfvars");
  project.environment["TF_VAR_count_text"] = "3";
  const Ran resumed = project.type({"resume", "@last", "--approve", Project::kGate});
  INFO(resumed.err);
  REQUIRE(resumed.exit == 0);
  CHECK(project.outputs().at("name") == "${web}");
}

TEST_CASE("A missing or invalid variables file stops the command", "[.terraform]") {
  const bool exists = GENERATE(false, true);
  const std::string steps = GENERATE(
      as<std::string>(), kApply, "step('plan', function() infra:run { 'plan', reads = true } end)");
  const Project project(std::string("variable \"stage\" { default = \"dev\" }\n") + kTwo, steps,
                        ", var_files = { 'prod.tfvars' }");
  if (exists) {
    project.configure("prod.tfvars", "stage = “prod”\n");
  }
  const Ran ran = project.type({"run", "r.lua"});
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3501") && ContainsSubstring("prod.tfvars"));
  CHECK(project.ledger().empty());
}

TEST_CASE("terraform test gets the variables, and a failed test is a failed step", "[.terraform]") {
  const Project project("variable \"size\" {}\n",
                        "step('test', function() infra:run { 'test', idempotent = true } end)",
                        ", vars = { size = 2 }", GENERATE(as<std::string>(), "terraform", "tofu"));
  const auto expect_size = [&](const std::string& size) {
    project.configure("a.tftest.hcl", "run \"one\" {\nassert {\ncondition = var.size == " + size +
                                          "\nerror_message = \"wrong size\"\n}\n}\n");
  };
  expect_size("3");
  const Ran failed = project.type({"run", "r.lua"});
  CHECK(failed.exit == 1);
  CHECK_THAT(failed.err, ContainsSubstring("0 passed, 1 failed. a.tftest.hcl:3") &&
                             ContainsSubstring("wrong size"));
  expect_size("2");
  CHECK(project.type({"resume", "@last"}).exit == 0);
}

TEST_CASE("An empty table for a list variable names data.array", "[.terraform]") {
  const Project project("variable \"zones\" { type = list(string) }\n", kApply,
                        ", vars = { zones = {} }",
                        GENERATE(as<std::string>(), "terraform", "tofu", "terraform-1.5"));
  CHECK_THAT(project.type({"run", "r.lua"}).err, ContainsSubstring("require(\"data\").array {}"));
}
