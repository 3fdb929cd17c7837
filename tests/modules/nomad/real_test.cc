// What only a real cluster can show: the second tier.
#include "tests/modules/nomad/nomad_project.h"
#include "tests/support/catch.h"
#include "tests/support/real_cache.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("A health check that fails is named with what it says", "[.nomad]") {
  const NomadProject project("step('run', function() cluster:run_job 'web.json' end)");
  Json job = web_job(1);
  Json& group = job["TaskGroups"][0];
  group["Networks"] = Json::array({{{"DynamicPorts", Json::array({{{"Label", "http"}}})}}});
  const Json check = {{"Name", "answers"},
                      {"Type", "tcp"},
                      {"Interval", 1'000'000'000},
                      {"Timeout", 1'000'000'000}};
  group["Services"] = Json::array({{{"Name", "web"},
                                    {"Provider", "nomad"},
                                    {"PortLabel", "http"},
                                    {"Checks", Json::array({check})}}});
  project.write("web.json", job);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3608") &&
                          ContainsSubstring("failing health check: answers: ") &&
                          ContainsSubstring("connection refused"));
}

TEST_CASE("A job file that reads other files is read by the program", "[.nomad]") {
  const NomadProject project(R"lua(
local password = secret('password', { env = 'PASSWORD' })
local meta = step('run', function()
  cluster:run_job { 'jobs/meta.nomad.hcl', variables = { login = password } }
  return cluster:job('meta').spec.Meta
end)
output { text = meta.text, length = meta.length }
)lua");
  project.folder.write("jobs/app.conf", "from a file");
  project.folder.write("jobs/meta.nomad.hcl", R"hcl(
variable "login" { type = string }
job "meta" {
  type = "batch"
  meta {
    text   = file("app.conf")
    length = length(split("-", var.login))
  }
  group "g" {
    task "t" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
}
)hcl");
  Environment environment = project.environment();
  environment["PATH"] = path_with_real_programs();
  environment["PASSWORD"] = "hunter2-hunter2-hunter2";
  const Ran ran = run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(outputs_of(project) == Json{{"text", "from a file"}, {"length", "3"}});
  CHECK_FALSE(holds(project.folder.path(), "hunter2"));
  project.folder.write("jobs/meta.nomad.hcl", "job \"meta\" {\n  meta { x = file(\"none\") }\n}\n");
  const Ran missing = run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  INFO(missing.err);
  CHECK(missing.exit == 1);
  CHECK_THAT(missing.err,
             ContainsSubstring("RB3605") && ContainsSubstring("does not declare a variable"));
}

TEST_CASE("A real cluster gets variables as they are", "[.nomad]") {
  const NomadProject project(R"lua(
local text = 'say "${x}" %{ if\n\tü \\ \b'
local variables = { text = text, list = { 'a', 'b${c}' }, map = { ['k-1'] = 'v' }, count = 3, on = true }
local meta = step('run', function()
  cluster:run_job { 'meta.nomad.hcl', variables = variables }
  return cluster:job('meta').spec.Meta
end)
output { same = meta.text == text, list = meta.list, map = meta.map, count = meta.count, on = meta.on }
)lua");
  project.folder.write("meta.nomad.hcl", R"hcl(
variable "text" { type = string }
variable "list" { type = list(string) }
variable "map" { type = map(string) }
variable "count" { type = number }
variable "on" { type = bool }
job "meta" {
  type = "batch"
  meta {
    text  = var.text
    list  = var.list[1]
    map   = var.map["k-1"]
    count = var.count
    on    = var.on
  }
  group "g" {
    task "t" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
}
)hcl");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(outputs_of(project) ==
        Json{{"same", true}, {"list", "b${c}"}, {"map", "v"}, {"count", "3"}, {"on", "true"}});
}
