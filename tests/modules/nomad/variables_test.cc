// The variables of HCL jobs: their declarations, and variable files.
#include "modules/nomad/variables.h"

#include "modules/hcl.h"
#include "tests/modules/nomad/nomad_project.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"
#include "tests/support/real_cache.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr std::string_view kDeclarations = R"hcl(
# variable "commented" {}
variable "quoted" { default = "}" }
variable bare {}
variables { inline = "a" }
variables {
  /* hidden = 1 */ text = <<-END
    in_heredoc = "{
  END
  map = {
    nested = "${format("%s}", "\"")} $${"
  } // trailing = 1
  last=[1,
    2]
}
)hcl";

}  // namespace

TEST_CASE("Variables are declared by variable and variables blocks", "[nomad]") {
  for (const char* name : {"quoted", "bare", "inline", "text", "map", "last"}) {
    CHECK_NOTHROW(nomad::check_declared({{name, {}}}, kDeclarations, "j.hcl"));
  }
  for (const std::string name : {"commented", "default", "hidden", "in_heredoc", "nested"}) {
    const Error error = expect_error(Code::nomad_job_invalid, [&] {
      nomad::check_declared({{name, {"", "prod.vars"}}}, kDeclarations, "j.hcl");
    });
    CHECK(error.message == "j.hcl does not declare a variable " + name);
    CHECK(error.hint == "correct the variable name in prod.vars");
  }
}

TEST_CASE("Function calls are found in code and interpolations only", "[nomad]") {
  for (const char* source : {"a = try(file (p), 1)", R"x(a = "x${file("p")}")x",
                             "a = <<E\n\" # %{ if file(p) }\nE\n", "a = <<E\n\"\nE\nb = file(p)"}) {
    INFO(source);
    CHECK(hcl_calls_any(source, {"file"}));
  }
  for (const char* source : {"# file(p)", "/* file(p) */", R"x(a = "file(p) $${file(p)}")x",
                             "a = <<E\n${b} file(p)\nE\n", "file = profile(p)", "<<E\n${<<"}) {
    INFO(source);
    CHECK_FALSE(hcl_calls_any(source, {"file"}));
  }
}

TEST_CASE("Truncated HCL is split without reading past its end", "[nomad]") {
  for (std::size_t length = 0; length < kDeclarations.size(); ++length) {
    const std::string_view source = kDeclarations.substr(0, length);
    for (const HclItem& item : hcl_items(source)) {
      REQUIRE(item.text.end() <= source.end());
      REQUIRE(hcl_items(item.body).size() <= 3);
    }
  }
}

TEST_CASE("Variable files are merged into one, and the last value wins", "[nomad]") {
  const NomadProject project(R"lua(
step('plan', function()
  cluster:plan { 'web.hcl', var_files = { 'base.vars', 'prod.json' }, variables = { c = 3 } }
end))lua");
  project.folder.write("web.hcl", "variables {\n a = 0\n b = 0\n c = 0\n}\n");
  project.folder.write("base.vars", "a = [\n  1,\n] # kept\nb = 1\nc = 1");
  project.folder.write("prod.json", R"({"b": 2, "c": 2})");
  std::mutex mutex;
  std::string sent;
  const HttpServer server([&](const SeenRequest& request) {
    if (request.body.find("variables {") != std::string::npos) {
      const std::lock_guard lock(mutex);
      sent = Json::parse(request.body).at("Variables");
    }
    return NomadStandIn().answer(request);
  });
  Environment environment = project.environment();
  environment["NOMAD_ADDR"] = server.url("");
  run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  project.folder.write("base.vars", "a = 1\nvariable \"b\" {}\n");
  CHECK_THAT(project.type({"run", "--fresh", "r.lua"}).err,
             ContainsSubstring("base.vars:2: expected NAME = VALUE"));
  const std::lock_guard lock(mutex);
  CHECK(sent == "a = [\n  1,\n] # kept\nb = 2\nc = 3\n");
}

TEST_CASE("Nomad's API and its program both get the variable files", "[.nomad]") {
  const NomadProject project(R"lua(
local meta = step('run', function()
  cluster:run_job { 'meta.hcl', var_files = { 'base.vars', 'prod.vars' }, variables = { c = '3' } }
  return cluster:job('meta').spec.Meta
end)
output { all = meta.all }
)lua");
  const std::string end = GENERATE("\"\"", "file(\"empty\")");
  project.folder.write("empty", "");
  project.folder.write("base.vars", "a = <<END\none\nEND\nb = \"1\"\n");
  project.folder.write("prod.vars", "b = \"2\"\nc = \"2\"\n");
  project.folder.write("meta.hcl", R"hcl(
variables {
  a = "0"
  b = "0"
  c = "0"
}
job "meta" {
  type = "batch"
  group "g" {
    task "t" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
  meta { all = join("", [var.a, var.b, var.c, )hcl" +
                                       end + "]) }\n}\n");
  Environment environment = project.environment();
  environment["PATH"] = path_with_real_programs();
  const Ran ran = run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(outputs_of(project) == Json{{"all", "one\n23"}});
}
