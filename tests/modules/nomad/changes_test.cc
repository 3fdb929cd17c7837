// Changes that Nomad's plan does not list, system jobs, and reverted deployments.
#include "modules/nomad/shown_job.h"
#include "modules/nomad/unlisted_changes.h"
#include "modules/nomad/verdict.h"
#include "tests/modules/nomad/nomad_project.h"
#include "tests/modules/nomad/recorded.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

const nomad::JobVersion kFirstVersion{"web", 10, 0};

/// A system job whose deployment wanted `nodes` allocations of group g and none of another group.
nomad::JobSnapshot system_job(int nodes) {
  nomad::JobSnapshot now{.evaluations = Json::array(),
                         .deployments = recorded_json("deployments"),
                         .allocations = recorded_json("allocations"),
                         .versions = recorded_json("versions").at("Versions")};
  now.versions[0]["Type"] = "system";
  now.versions[0]["TaskGroups"].push_back({{"Name", "windows"}, {"Count", 1}});
  now.deployments[0]["Status"] = "successful";
  now.deployments[0]["TaskGroups"]["g"]["DesiredTotal"] = nodes;
  now.deployments[0]["TaskGroups"]["windows"] = {{"DesiredTotal", 0}};
  return now;
}

}  // namespace

TEST_CASE("A change that Nomad's plan does not list is shown and registered", "[nomad][cluster]") {
  const NomadProject project(R"lua(
local text = step('plan', function() return cluster:plan('web.json').text end)
local changed = step('run', function() return cluster:run_job { 'web.json', wait = false }.changed end)
local again = step('plan again', function() return cluster:plan('web.json').changed end)
output { text = text, changed = changed, again = again }
)lua");
  Json job = web_job(1);
  job["TaskGroups"][0]["Tasks"][0]["RestartPolicy"] = {{"Attempts", 0}};
  project.cluster.register_job(job);
  job["TaskGroups"][0]["Tasks"][0]["RestartPolicy"] = {{"Attempts", 7}};
  project.write("web.json", job);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(outputs_of(project) == Json{{"text", "~ group g, task t, RestartPolicy, Attempts: 0 -> 7"},
                                    {"changed", true},
                                    {"again", false}});
  CHECK(project.cluster.versions("web").size() == 2);
}

TEST_CASE("A resume stops if a job that was already up to date is gone", "[nomad][cluster]") {
  const NomadProject project(R"lua(
step('deploy', function() assert(not cluster:run_job('web.json').changed) end)
step('verify', function() assert(require('fs').exists 'online', 'offline') end)
)lua");
  project.cluster.register_job(web_job(1));
  project.write("web.json", web_job(1));
  REQUIRE_THAT(project.type({"run", "r.lua"}).err, ContainsSubstring("offline"));
  CHECK(project.type({"resume"}).exit == 1);
  project.cluster.purge("web");
  project.folder.write("online", "");
  const Ran ran = project.type({"resume"});
  CHECK(ran.exit == 11);
  CHECK_THAT(ran.err, ContainsSubstring("was removed after step"));
}

TEST_CASE("A token that may plan but not read a job still learns of an unlisted change",
          "[nomad]") {
  const NomadProject project(
      "output { text = step('plan', function() return cluster:plan('web.json').text end) }");
  Json job = web_job(1);
  NomadStandIn mock;
  mock.answer(
      {.method = "PUT", .target = "/v1/jobs", .headers = {}, .body = Json{{"Job", job}}.dump()});
  const HttpServer server([&](const SeenRequest& request) {
    if (request.target.starts_with("/v1/acl/token/self")) {
      return reply(200, R"({"Name": "ci", "Policies": ["planners"]})");
    }
    const bool reads_job = request.method == "GET" && request.target.starts_with("/v1/job/");
    return reads_job ? reply(403, "Permission denied") : mock.answer(request);
  });
  job["TaskGroups"][0]["Tasks"][0]["RestartPolicy"] = {{"Attempts", 7}};
  project.write("web.json", job);
  Environment environment = project.environment();
  environment["NOMAD_ADDR"] = server.url("");
  const Ran ran = run_runbook({"run", "r.lua"}, project.folder.path(), environment);
  INFO(ran.err);
  CHECK_THAT(ran.out,
             ContainsSubstring("~ group g: changed; the details require the read-job capability"));
}

TEST_CASE("Unlisted settings are described, but not Nomad's defaults", "[nomad]") {
  const Json stored = recorded_json("versions").at("Versions").at(0);
  Json listed = recorded_json("plan-changed").at("Diff");
  listed["TaskGroups"][0]["Tasks"][0]["Type"] = "Edited";
  listed["TaskGroups"][0]["Objects"].push_back(Json::parse(
      R"({"Name": "RestartPolicy", "Fields": [{"Type": "Edited", "Old": "2", "New": "9"}]})"));
  const auto changes = [&](const std::string& pointer, const std::string& value) {
    Json job = Json::parse(R"({"TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t"}]}]})");
    job[Json::json_pointer(pointer)] = Json::parse(value);
    const bool is_in_group = pointer.starts_with("/TaskGroups");
    return nomad::differences(is_in_group ? nomad::unlisted_changes(job, stored, listed)
                                          : nomad::unplanned_changes(job, stored));
  };
  using Lines = std::vector<std::string>;
  const std::string task = "/TaskGroups/0/Tasks/0/";
  CHECK(changes(task + "RestartPolicy", R"({"Attempts": 2, "Mode": null})").empty());
  CHECK(changes("/Update", "{}").empty());
  CHECK(changes("/Spreads", "[]").empty());
  CHECK(changes("/TaskGroups/0/RestartPolicy", R"({"Attempts": 9})").empty());  // Nomad lists it
  CHECK(changes("/Spreads", R"([{"Attribute": "rack"}])") ==
        Lines{"+ Spread[0], Attribute: rack", "+ Spread[0], Weight: 50"});
  CHECK(changes(task + "lifecycle", R"({"hook": "prestart"})") ==
        Lines{"+ group g, task t, Lifecycle, hook: prestart"});
  CHECK(changes(task + "ScalingPolicies", R"([{"Policy": {"token": "hunter2"}}])").at(0) ==
        "+ group g, task t, Scaling[0], Policy[token]: (redacted)");
}

TEST_CASE("A system job is judged by the allocations that its deployment wants", "[nomad]") {
  CHECK(judge(kFirstVersion, system_job(1)).status == "healthy");
  nomad::JobSnapshot now = system_job(3);
  now.allocations.push_back(now.allocations[0]);
  CHECK(judge(kFirstVersion, now).status == "healthy");  // a node has left the cluster
  now.allocations.push_back(now.allocations[0]);
  now.allocations[2]["ClientStatus"] = "failed";
  CHECK_THAT(judge(kFirstVersion, now).why, ContainsSubstring("1 allocations are not running"));
  now.allocations = Json::array();
  CHECK_THAT(judge(kFirstVersion, now).why, ContainsSubstring("3 allocations are not running"));
}

TEST_CASE("A system job is reverted as soon as the restored version runs", "[nomad]") {
  nomad::JobSnapshot now = system_job(1);
  now.deployments[0]["Status"] = "failed";
  now.deployments[0]["StatusDescription"] = "Failed due to x - rolling back to job version 0";
  Json restored = now.versions[0];
  restored.update({{"Version", 1}, {"JobModifyIndex", 19}});
  now.versions.insert(now.versions.begin(), restored);
  CHECK(judge(kFirstVersion, now).kind == nomad::Verdict::Kind::waits);
  now.allocations[0].update({{"JobVersion", 1}, {"ClientStatus", "pending"}});
  CHECK(judge(kFirstVersion, now).kind == nomad::Verdict::Kind::waits);
  now.allocations[0]["ClientStatus"] = "running";
  const nomad::Verdict verdict = judge(kFirstVersion, now);
  CHECK(verdict.code == Code::nomad_reverted);
  CHECK(verdict.reverted == 19);
}

TEST_CASE("A plan reports a change exactly if Nomad makes a new version", "[.nomad]") {
  struct Blocks {
    std::string job, group, task;
  };
  const std::string check =
      "service {\nname = \"s\"\ncheck {\ntype = \"script\"\ncommand = \"x\"\n"
      "interval = \"9s\"\ntimeout = \"1s\"\nargs = ";
  const std::vector<Blocks> variants = {
      {"", "", ""},
      {"", "", "restart { attempts = 7 }"},
      {"", "restart { delay = \"3s\" }", "restart { attempts = 7 }"},
      {"", "", "lifecycle { hook = \"prestart\" }"},
      {"", "", "scaling \"cpu\" {\nmax = 500\npolicy { cooldown = \"1m\" }\n}"},
      {"", "", "scaling \"cpu\" {\nmax = 500\npolicy { cooldown = \"2m\" }\n}"},
      {"", "", "csi_plugin {\nid = \"a\"\ntype = \"node\"\n}"},
      {"", "", check + "[\"a\"]\n}\n}"},
      {"", "", check + "[\"b\"]\n}\n}"},
      {"", "", ""},
      {"spread { attribute = \"${meta.rack}\" }", "", ""},
      {"", "spread {\nattribute = \"${meta.rack}\"\ntarget \"a\" { percent = 60 }\n}", ""},
      {"", "", ""},
      {"update { stagger = \"5s\" }", "", ""},
      {"", "", ""},
      {"", "migrate { max_parallel = 2 }", ""},
      {"", "update { stagger = \"5s\" }", ""},
      {"update { max_parallel = 0 }", "", ""}};
  const NomadProject project(R"lua(
step('check', function()
  local plan = cluster:plan 'web.hcl'
  assert(plan.changed, 'the change is not planned')
  assert(cluster:run_job { 'web.hcl', wait = false, wait_for_nodes = '1s' }.changed, 'Nomad sees no change')
  local again = cluster:plan 'web.hcl'
  assert(not again.changed, again.text)
end)
)lua");
  for (const Blocks& blocks : variants) {
    const std::string task = "driver = \"raw_exec\"\nconfig { command = \"/bin/true\" }\n";
    const std::string source = "job \"web\" {\ndatacenters = [\"nowhere\"]\n" + blocks.job +
                               "\ngroup \"g\" {\n" + blocks.group + "\ntask \"main\" {\n" + task +
                               "}\ntask \"t\" {\n" + task + blocks.task + "\n}\n}\n}\n";
    project.folder.write("web.hcl", source);
    const Ran ran = project.type({"run", "--fresh", "r.lua"});
    INFO(source << ran.err);
    CHECK(ran.exit == 0);
  }
}

TEST_CASE("A system job with a group that fits no node is healthy, and its revert is reported",
          "[.nomad]") {
  const NomadProject project(R"lua(
step('good', function() return cluster:run_job 'good.json' end)
step('same', function() assert(not cluster:run_job('good.json').changed) end)
step('bad', function() return cluster:run_job { 'bad.json', timeout = '2m' } end)
)lua");
  const bool has_deployments = std::getenv("RUNBOOK_TEST_NOMAD_PROGRAM") == nullptr;  // since 1.11
  for (const auto& [file, command] :
       {std::pair("good.json", kRuns), std::pair("bad.json", "echo broken >&2; exit 3")}) {
    Json job = web_job(1, command, {{"AutoRevert", has_deployments}});
    // Not "web": Nomad 1.6 cannot schedule a service that reuses the ID of a purged system job.
    job.update({{"ID", "exporter"}, {"Type", "system"}});
    job["TaskGroups"][0].erase("ReschedulePolicy");
    Json other = job["TaskGroups"][0];
    other["Name"] = "windows";
    other["Constraints"] = Json::array(
        {{{"LTarget", "${attr.kernel.name}"}, {"RTarget", "windows"}, {"Operand", "="}}});
    job["TaskGroups"].push_back(other);
    project.write(file, job);
  }
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK_THAT(ran.err, ContainsSubstring(has_deployments ? "RB3609" : "RB3608") &&
                          ContainsSubstring("version 1 of job exporter") &&
                          ContainsSubstring("Exit Code: 3") && ContainsSubstring("broken"));
}
