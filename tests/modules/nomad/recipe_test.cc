// The module as recipes meet it: by the real program, on a stand-in of a cluster.
#include <algorithm>

#include "engine/module/module.h"
#include "modules/modules.h"
#include "tests/modules/example.h"
#include "tests/modules/nomad/nomad_project.h"
#include "tests/modules/nomad/recorded.h"
#include "tests/support/catch.h"
#include "tests/support/http_server.h"

using namespace runbook;
using namespace runbook::test;

namespace {

bool have_allocations_failed(const NomadProject& project) {
  const Json allocations = project.cluster.ask("job/web/allocations");
  const auto has_failed = [](const Json& one) { return one.at("ClientStatus") == "failed"; };
  return !allocations.empty() && std::all_of(allocations.begin(), allocations.end(), has_failed);
}

}  // namespace

TEST_CASE("A job is deployed, found as it was, changed, taken back and stopped",
          "[nomad][cluster]") {
  const NomadProject project(R"lua(
local done = {}
local function act(name, fn) done[name] = step(name, fn) end
act('plan', function() return cluster:plan('one.json').changed end)
act('new', function() return cluster:run_job 'one.json' end)
act('same', function() return cluster:run_job 'one.json' end)
act('changes', function() return cluster:plan('two.json').text end)
act('changed', function() return cluster:run_job 'two.json'.version end)
act('back', function() return cluster:revert 'web'.version end)
act('look', function() return cluster:job('web').groups.g.count end)
act('log', function() return cluster:logs('web').text end)
act('stop', function() return cluster:stop_job('web').stopped end)
act('again', function() return cluster:stop_job { 'web', purge = true }.stopped end)
act('gone', function() return cluster:job('web') == nil end)
output(done)
)lua");
  project.write("one.json", web_job(1));
  project.write("two.json", web_job(2));
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  const Json done = outputs_of(project);
  INFO(done.dump(2));
  CHECK(done["plan"] == true);
  CHECK(done["new"]["status"] == "healthy");
  CHECK(done["new"]["changed"] == true);
  CHECK(done["same"]["changed"] == false);
  CHECK(done["same"]["version"] == 0);
  CHECK(done["changes"] == "~ group g, Count: 1 -> 2");
  CHECK(done["changed"] == 1);
  CHECK(done["back"] == 2);
  CHECK(done["look"] == 1);
  CHECK(done["log"] == "starting");
  CHECK(done["stop"] == true);
  CHECK(done["again"] == false);
  CHECK(done["gone"] == true);
}

TEST_CASE("A job that fails says why, and is tried again once it is mended", "[nomad][cluster]") {
  const NomadProject project("step('deploy', function() return cluster:run_job 'bad.json' end)");
  project.write("bad.json", web_job(1, project.failing()));
  const Ran failed = project.type({"run", "r.lua"});
  INFO(failed.err);
  CHECK(failed.exit == 1);
  CHECK_THAT(failed.err, ContainsSubstring("RB3608") && ContainsSubstring("Exit Code: 3") &&
                             ContainsSubstring("broken") &&
                             ContainsSubstring("nomad alloc status -namespace=default"));
  const bool is_real = std::getenv("RUNBOOK_TEST_NOMAD") != nullptr;  // that job has no check
  CHECK((failed.err.find("failing health check: service: \"b-g\" check: nomad: Get") ==
         std::string::npos) == is_real);
  // A replacement that has started before the fix would fail the next deployment as well.
  REQUIRE((!is_real || eventually([&project] { return have_allocations_failed(project); })));
  project.mend();
  const Ran resumed = project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.cluster.versions("web").size() == 2);
}

TEST_CASE("A deployment that was rolled back is a failure, and no change by others",
          "[nomad][cluster]") {
  const NomadProject project(R"lua(
local index = step('plan', function() return cluster:plan('bad.json').index end)
step('deploy', function() return cluster:run_job { 'bad.json', check_index = index } end)
)lua");
  project.cluster.register_job(web_job(1));
  project.write("bad.json", web_job(1, project.failing(), {{"AutoRevert", true}}));
  const Ran failed = project.type({"run", "r.lua"});
  INFO(failed.err);
  CHECK(failed.exit == 1);
  CHECK_THAT(failed.err,
             ContainsSubstring("RB3609") && ContainsSubstring("that version is running again"));
  CHECK_THAT(failed.err, ContainsSubstring("Exit Code: 3") && ContainsSubstring("broken"));
  project.mend();
  const Ran resumed = project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
}

TEST_CASE("Canaries wait for their promotion", "[nomad][cluster]") {
  const NomadProject project(R"lua(
local deployed = step('deploy', function() return cluster:run_job 'canary.json' end)
local promoted = step('promote', function() return cluster:promote('web') end)
output { first = deployed.status, then_ = promoted.status }
)lua");
  project.cluster.register_job(web_job(1));
  project.write("canary.json", web_job(1, "sleep 601", {{"Canary", 1}}));
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(outputs_of(project) == Json{{"first", "needs_promotion"}, {"then_", "healthy"}});
}

TEST_CASE("What operators mistake most ends with a sentence that helps", "[nomad][cluster]") {
  struct Mistake {
    std::string recipe, code, words;
  };
  for (const Mistake& one : std::vector<Mistake>{
           {"cluster:run_job 'big.json'", "RB3607",
            "1 with insufficient memory (999999 MB requested)"},
           {"cluster:run_job { 'one.json', check_index = 3 }", "RB3606", "but 3 was approved"},
           {"cluster:run_job 'none.json'", "RB0", "none.json"},
           {"cluster:promote('none')", "RB3604", "has no deployment in namespace default"},
           {"cluster:revert { 'none', version = 0 }", "RB3604",
            "there is no job none in namespace default"},
           {"cluster:revert { 'web', version = 9 }", "RB3604", "has no version 9"},
           {"cluster:logs('none')", "RB3604", "job none has no allocation that has run"},
           {"nomad.connect { address = env 'NOMAD_ADDR', namespace = 'nope' }", "RB3604",
            "there is no namespace nope"},
           {"cluster:run { 'GET', '/v1/nonsense' }", "RB3611", "API endpoint not found"}}) {
    const NomadProject project("step('act', function() return " + one.recipe + " end)");
    project.cluster.register_job(web_job(4));
    Json big = web_job(1);
    big["ID"] = "big";
    big["TaskGroups"][0]["Tasks"][0]["Resources"]["MemoryMB"] = 999999;
    project.write("big.json", big);
    project.write("one.json", web_job(1));
    const Ran ran = project.type({"run", "r.lua"});
    INFO(one.recipe << "\n" << ran.err);
    CHECK(ran.exit != 0);
    CHECK_THAT(ran.err, ContainsSubstring(one.code) && ContainsSubstring(one.words));
    CHECK(project.cluster.versions("big").empty());
    CHECK(project.cluster.versions("web").size() == 1);
  }
}

TEST_CASE("What is not ready in time goes on, and a resume waits on", "[nomad][cluster]") {
  const NomadProject project(
      "step('act', function() return cluster:run_job { 'web.json', timeout = '1s' } end)");
  project.write("web.json", web_job(1));
  project.cluster.hold(true);
  const Ran late = project.type({"run", "r.lua"});
  INFO(late.err);
  CHECK(late.exit == 1);
  CHECK_THAT(late.err, ContainsSubstring("RB3610"));
  project.cluster.hold(false);
  CHECK(eventually([&] { return project.type({"resume"}).exit == 0; }));  // a second each
  CHECK(project.cluster.versions("web").size() == 1);
}

TEST_CASE("Tasks that did not end in time are waited for by the resume", "[nomad]") {
  const NomadProject project(
      "step('act', function() return cluster:stop_job { 'web', timeout = '3s' } end)");
  project.cluster.register_job(web_job(1));
  project.cluster.hold(true);
  CHECK_THAT(project.type({"run", "r.lua"}).err, ContainsSubstring("RB3610"));
  const Ran late = project.type({"resume"});
  INFO(late.err);
  CHECK_THAT(late.err, ContainsSubstring("RB3610") && ContainsSubstring("is still running"));
  project.cluster.hold(false);
  CHECK(project.type({"resume"}).exit == 0);
}

TEST_CASE("Nodes that are on their way are waited for, and not longer than said",
          "[nomad][cluster]") {
  const NomadProject project(
      "step('act', function() return cluster:run_job { 'big.json', wait_for_nodes = '1s' } end)");
  Json big = web_job(1);
  big["TaskGroups"][0]["Tasks"][0]["Resources"]["MemoryMB"] = 999999;
  project.write("big.json", big);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3607"));
  CHECK_THAT(ran.err, ContainsSubstring("is registered") &&
                          ContainsSubstring("nomad job stop -namespace=default web"));
}

TEST_CASE("HCL is read by the cluster, and its mistakes name file, line and variable",
          "[nomad][cluster]") {
  const std::string job_file = Json::parse(recorded("parse-job").request).at("JobHCL");
  const auto plan = [](const std::string& options, const std::string& source) {
    const NomadProject project("step('plan', function() return cluster:plan { " + options +
                               " }.changed end)");
    project.folder.write("web.nomad.hcl", source);
    return project.type({"run", "r.lua"});
  };
  const Ran read = plan("'web.nomad.hcl'", job_file);
  INFO(read.err);
  CHECK(read.exit == 0);
  const Ran broken = plan("'web.nomad.hcl'", "job \"x\" {");
  INFO(broken.err);
  CHECK(broken.exit == 1);
  CHECK_THAT(broken.err, ContainsSubstring("RB3605") && ContainsSubstring("web.nomad.hcl:1,"));
  const Ran misspelled = plan("'web.nomad.hcl', variables = { imge = 'web:2' }", job_file);
  INFO(misspelled.err);
  CHECK_THAT(misspelled.err, ContainsSubstring("web.nomad.hcl does not declare a variable imge"));
}

TEST_CASE("What the API does not do with a job file needs the program, and that is said",
          "[nomad]") {
  const bool reads = GENERATE(true, false);
  const NomadProject project("step('plan', function() return cluster:plan { 'web.nomad.hcl'" +
                             std::string(reads ? "" : ", variables = { image = 'web:2' }") +
                             " } end)");
  project.cluster.be_old();
  project.folder.write("web.nomad.hcl",
                       reads ? Json::parse(recorded("parse-file").request).value("JobHCL", "")
                             : "variable \"image\" {}\njob \"web\" {}\n");
  Environment environment = project.environment();
  environment["PATH"] = project.folder.path().string();  // no nomad
  const Ran ran = run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3605") && ContainsSubstring("install the nomad CLI"));
  CHECK_THAT(ran.err, ContainsSubstring(reads ? "web.nomad.hcl reads other files with file()"
                                              : "web.nomad.hcl has variables, which the API"));
}

TEST_CASE("A server that is not there is named", "[nomad][cluster]") {
  const NomadProject project("step('act', function() return cluster:job('web') end)");
  Environment environment = project.environment();
  environment["NOMAD_ADDR"] = "http://127.0.0.1:" + std::to_string(closed_port());
  const Ran ran = run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  INFO(ran.err);
  CHECK(ran.exit != 0);
  CHECK_THAT(ran.err, ContainsSubstring("RB3601") && ContainsSubstring(environment["NOMAD_ADDR"]));
}

TEST_CASE(
    "Of a token that is refused, it is said whether it is unknown, has expired or may too little",
    "[nomad][cluster]") {
  struct Refused {
    int status;
    std::string answer, code, words;
  };
  const Refused refused =
      GENERATE(Refused{200, R"({"Name": "ci", "Policies": ["readers"]})", "RB3603",
                       "the request requires read-job; the token's policies: readers"},
               Refused{200, R"({"Name": "ci", "ExpirationTime": "2020-01-01T00:00:00.1Z"})",
                       "RB3602", "the token expired at 2020"},
               Refused{403, "ACL token expired", "RB3602", "the token has expired"},
               Refused{404, "ACL token not found", "RB3602", "does not recognise the token"});
  const HttpServer refusing([&](const SeenRequest& request) {
    return request.target.starts_with("/v1/acl/token/self") ? reply(refused.status, refused.answer)
                                                            : reply(403, "Permission denied");
  });
  const NomadProject project("");
  Environment environment = project.environment();
  environment["NOMAD_ADDR"] = refusing.url("");
  project.folder.write("r.lua", R"lua(
local nomad = require 'nomad'
local token = secret('ci token', { env = 'NOMAD_TOKEN' })
step('act', function() return nomad.job { 'web', address = env 'NOMAD_ADDR', token = token } end)
)lua");
  const Ran ran = run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(refused.code) && ContainsSubstring(refused.words));
  if (refused.code == "RB3602") {
    CHECK_THAT(ran.err, ContainsSubstring("runbook resume --may-change 'ci token'"));
  }
}

TEST_CASE("Tokens and secret variables stand in no log, journal, error or submission",
          "[nomad][cluster]") {
  const NomadProject project(R"lua(
local password = secret('password', { env = 'PASSWORD' })
local task = {
  Name = 't', Driver = 'raw_exec', Config = { command = '/bin/sleep', args = { '600' } }, Env = { DB_PASSWORD = password },
}
local job = { ID = 'web', Type = 'service', TaskGroups = { { Name = 'g', Count = 1, Tasks = { task },
  Update = { MinHealthyTime = 1e9, HealthyDeadline = 5e9, ProgressDeadline = 6e9, MaxParallel = 1 },
  RestartPolicy = { Attempts = 0, Mode = 'fail' } } } }
step('deploy', function() return cluster:run_job { job = job, vault_token = password } end)
step('look', function() return cluster:job('web').spec end)
task.Config = { command = '/bin/sh', args = { '-c', 'echo $DB_PASSWORD >&2; exit 3' } }
step('fail', function() return cluster:run_job { job = job } end)
)lua");
  Environment environment = project.environment();
  environment["PASSWORD"] = "hunter2-hunter2";
  const Ran ran = run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB3608"));
  CHECK(project.cluster.versions("web").size() == 2);
  for (const std::string& text : {std::string("hunter2"), std::string(kToken)}) {
    CHECK((ran.out + ran.err).find(text) == std::string::npos);
    CHECK_FALSE(holds(project.folder.path(), text));
  }
  const Json submission = project.cluster.ask("job/web/submission?version=1");
  CHECK(submission.at("Source").get<std::string>().find("left out") != std::string::npos);
  CHECK(submission.dump().find("hunter2") == std::string::npos);
}

TEST_CASE("The examples of nomad's primitives run", "[nomad][cluster]") {
  for (const Function& function : nomad_module().functions) {
    const NomadProject project("");
    project.cluster.register_job(web_job(1));
    project.cluster.register_job(web_job(2));
    Json canary = web_job(1, "sleep 601", {{"Canary", 1}});
    canary["ID"] = "canary";
    project.write("canary.nomad.hcl", canary);
    canary["TaskGroups"][0]["Count"] = 2;
    project.cluster.register_job(canary);
    project.write("web.nomad.hcl", web_job(3));
    Json import = web_job(1, "true");
    import.update({{"ID", "import"}, {"Type", "batch"}, { "ParameterizedJob", Json::object() }});
    import["ParameterizedJob"]["MetaOptional"] = {"day"};
    import["TaskGroups"][0].erase("Update");
    import["TaskGroups"][0].erase("ReschedulePolicy");
    project.cluster.register_job(import);
    project.folder.write("example.lua", example_of("nomad", function.name));
    const Ran ran = project.type({"run", "example.lua"});
    INFO(function.name << "\n" << ran.err);
    CHECK(ran.exit == 0);
  }
}
