// doctor RECIPE: the tools it needs, what it must be given, whether it loads.

#include "engine/base/json.h"
#include "engine/cli/doctor/doctor.h"
#include "engine/cli/doctor/doctor_tools.h"
#include "engine/module/module.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

std::string add_script(const Folder& folder, const std::string& name, const std::string& script) {
  namespace fs = std::filesystem;
  const fs::path program = folder.write("bin/" + name, "#!/bin/sh\n" + script + "\n");
  fs::permissions(program, fs::perms::owner_all);
  return program.string();
}

Environment with_tools(const Folder& folder, Environment more = {}) {
  more["PATH"] = (folder.path() / "bin").string() + ":" + std::getenv("PATH");
  return more;
}

Ran doctor_of_recipe(const Folder& folder, const Environment& more = {}) {
  return run_runbook({"doctor", "r.lua"}, folder.path(), with_tools(folder, more));
}

}  // namespace

TEST_CASE("doctor of a recipe says of each tool where it is and which version it has",
          "[cli][doctor]") {
  const Folder folder;
  folder.write("r.lua",
               "recipe { needs = { ['test-cluster'] = '>=1.27', ['test-old'] = '>=2',\n"
               "  ['test-absent'] = '*', sh = '*' } }\nstep('a', function() end)\n");
  const std::string cluster = add_script(folder, "test-cluster", "echo v1.30.2");
  const std::string old = add_script(folder, "test-old", "echo 1.9");
  const Ran ran = doctor_of_recipe(folder);
  CHECK(ran.exit == 40);
  CHECK_THAT(ran.out,
             ContainsSubstring("ok     recipe     r.lua and all its required modules load"));
  CHECK_THAT(ran.out,
             ContainsSubstring("ok     test-cluster 1.30.2, " + cluster + " (required: >=1.27)\n"));
  CHECK_THAT(ran.out, ContainsSubstring("WRONG  test-old   RB1402: " + old +
                                        " is version 1.9, but >=2 is required"));
  CHECK_THAT(ran.out,
             ContainsSubstring("WRONG  test-absent RB1401: test-absent is not on PATH\n") &&
                 ContainsSubstring(" -> install test-absent, or add it to PATH\n"));
  CHECK_THAT(ran.out, ContainsSubstring("ok     sh         /"));
  CHECK_THAT(ran.out, ContainsSubstring("\n2 problems\n"));
}

TEST_CASE("doctor names a tool once that several modules run", "[cli][doctor]") {
  const Folder folder;
  const std::string kubectl =
      add_script(folder, "kubectl", "echo '{\"clientVersion\": {\"gitVersion\": \"v1.32.4\"}}'");
  const std::string out = run_runbook({"doctor"}, folder.path(), with_tools(folder)).out;
  INFO(out);
  const std::size_t first = out.find(kubectl);
  REQUIRE(first != std::string::npos);
  CHECK(out.find(kubectl, first + 1) == std::string::npos);
}

TEST_CASE("doctor of a recipe names the parameters that nothing gives yet, and wrong ones",
          "[cli][doctor]") {
  const Folder folder;
  folder.write("r.lua",
               "recipe { params = {\n"
               "  rpc = param.url { env = 'TEST_RPC', help = 'a node' },\n"
               "  team = param.string {}, size = param.integer { env = 'TEST_SIZE' },\n"
               "  key = param.secret { env = 'TEST_KEY' },\n"
               "  note = param.string { required = false } } }\nstep('a', function() end)\n");
  const Ran missing = doctor_of_recipe(folder, {{"TEST_KEY", "hunter2hunter2"}});
  CHECK(missing.exit == 0);
  CHECK_THAT(missing.out,
             ContainsSubstring("note   parameter  rpc is required but not set: a node\n"
                               "                  -> -p rpc=..., or set TEST_RPC\n"));
  CHECK_THAT(missing.out, ContainsSubstring("note   parameter  team is required"));
  CHECK_THAT(missing.out, !ContainsSubstring("note is required"));
  CHECK_THAT(missing.out, !ContainsSubstring("key is required"));
  const Ran wrong = doctor_of_recipe(folder, {{"TEST_SIZE", "many"}, {"TEST_KEY", "hunt2"}});
  CHECK(wrong.exit == 40);
  CHECK_THAT(wrong.out, ContainsSubstring("WRONG  parameter  RB") && ContainsSubstring("size"));
  CHECK_THAT(wrong.out, ContainsSubstring("\n2 problems\n") && !ContainsSubstring("hunt2"));
}

TEST_CASE("doctor of a recipe loads also what is required behind its header", "[cli][doctor]") {
  const Folder folder;
  folder.write("lib/good.lua", "local json = require 'json'\nreturn {}\n");
  folder.write("lib/broken.lua", "return {\n");
  folder.write("r.lua",
               "recipe { name = 'r' }\n-- require 'commented'\n--[[ require 'out' ]]\n"
               "local good = require 'good'\nlocal text = \"require 'quoted'\"\n\n"
               "step('a', function()\n  local broken = require('broken')\n"
               "  local jsn = require \"jsn\"\nend)\n");
  const Ran ran = doctor_of_recipe(folder);
  CHECK(ran.exit == 40);
  CHECK_THAT(ran.out, ContainsSubstring("WRONG  recipe     RB0202: ") &&
                          ContainsSubstring("lib/broken.lua"));
  CHECK_THAT(ran.out, ContainsSubstring("there is no module \"jsn\"; did you mean json?") &&
                          ContainsSubstring("r.lua:9"));
  CHECK_THAT(ran.out, ContainsSubstring("\n2 problems\n"));
}

TEST_CASE("doctor of a recipe goes on if a library declares what cannot be understood",
          "[cli][doctor]") {
  const Folder folder;
  folder.write("lib/parcel.lua", R"(local M = { probe = {} }
--- Puts it there.
--- Effect: once
function M.put() end
function M.probe.send() end
return M
)");
  folder.write("r.lua", "recipe { needs = { 'test-absent' } }\nlocal parcel = require 'parcel'\n");
  const Ran ran = doctor_of_recipe(folder);
  CHECK(ran.exit == 40);
  CHECK_THAT(ran.out, ContainsSubstring("parcel.probe.send: a probe requires a function"));
  CHECK_THAT(ran.out, ContainsSubstring("test-absent is not on PATH"));
}

TEST_CASE("doctor of a recipe that does not load says where", "[cli][doctor]") {
  const Folder folder;
  folder.write("r.lua", "recipe { name = 'r'\nstep(\n");
  const Ran ran = doctor_of_recipe(folder);
  CHECK(ran.exit == 40);
  CHECK_THAT(ran.out, ContainsSubstring("WRONG  recipe     RB0202") && ContainsSubstring("r.lua:"));
  const Ran none = run_runbook({"doctor", "absent"}, folder.path());
  CHECK(none.exit == 3);
  CHECK_THAT(none.err, ContainsSubstring("RB0201"));
}

TEST_CASE("doctor knows the tools of the modules in Lua, also what is a plug-in", "[cli][doctor]") {
  const Folder folder;
  folder.write("r.lua",
               "recipe { needs = { 'compose', 'docker', 'git', 'ssh', 'systemd' } }\n"
               "step('a', function() end)\n");
  const std::string docker = add_script(
      folder, "docker",
      "case $* in --version) echo Docker version 28.1 ;; 'compose version') cat compose ;;\n"
      "  *) echo 'Cannot connect to the Docker daemon' >&2; exit 1 ;; esac");
  add_script(folder, "git", "echo git version 2.39.5");
  add_script(folder, "ssh", "echo OpenSSH_9.2p1 >&2");
  add_script(folder, "systemctl", "[ $1 = --version ] && echo 'systemd 252 (252.39-1)'");
  const Ran without = doctor_of_recipe(folder);
  INFO(without.out);
  CHECK(without.exit == 40);
  CHECK_THAT(without.out,
             ContainsSubstring("compose    RB1401: " + docker + " has no compose plugin\n") &&
                 ContainsSubstring("-> install compose: apt-get install"));
  folder.write("compose", "Docker Compose version v2.40.3\n");
  const Ran with = doctor_of_recipe(folder);
  INFO(with.out);
  folder.write("r.lua",
               "recipe { params = { host = param.string {} },\n"
               "  needs = { ssh = { version = '*', with = { host = 'host' } } } }\n");
  add_script(
      folder, "ssh",
      "[ $1 != -V ] || { echo OpenSSH_9.2p1 >&2; exit; }; echo \"no $7 here\" >&2; exit 255");
  const Ran host =
      run_runbook({"doctor", "r.lua", "-p", "host=web1"}, folder.path(), with_tools(folder));
  CHECK_THAT(host.out, ContainsSubstring("WRONG  ssh        login: no web1 here\n") &&
                           ContainsSubstring("-> ssh -v web1\n"));
  for (const std::string& said :
       {"ok     compose    2.40.3, " + docker, "ok     docker     28.1, " + docker,
        std::string("WRONG  docker     daemon: Cannot connect to the Docker daemon"),
        std::string("-> systemctl start docker"), std::string("ok     git        2.39.5"),
        std::string("ok     ssh        9.2"), std::string("ok     systemd    252.39"),
        std::string("WRONG  systemd    manager: ")}) {
    CHECK_THAT(with.out, ContainsSubstring(said));
  }
}

TEST_CASE("The checks of a tool are run all at once, and what fails says what to type",
          "[cli][doctor]") {
  const Folder folder;
  // Each check waits until the other has begun.
  const std::string cluster = add_script(
      folder, "test-cluster",
      "touch \"$0.$1\"; until [ -e \"$0.login\" ] && [ -e \"$0.context\" ]; do sleep 0.01; "
      "done; [ $1 = context ] && { echo kind-crib; exit 0; }; echo 'not logged in' >&2; "
      "exit 1");
  FoundNeed found{{"test-cluster", "*"}, {}, {cluster, "1.30"}, std::nullopt};
  found.tool.checks = {{"context", {"context"}, "test-cluster use"},
                       {"login", {"login"}, "test-cluster login"}};
  std::vector<Finding> findings;
  look_at_found({found}, folder.path(), findings);
  CHECK(findings_page(findings, 0) == "ok     test-cluster 1.30, " + cluster +
                                          "\n"
                                          "ok     test-cluster context: kind-crib\n"
                                          "WRONG  test-cluster login: not logged in\n"
                                          "                    -> test-cluster login\n"
                                          "1 problem\n");
}

TEST_CASE("doctor of a recipe as JSON has a state for each need", "[cli][doctor]") {
  const Folder folder;
  folder.write("r.lua",
               "recipe { needs = { ['test-absent'] = '>=2' } }\nstep('a', function() end)");
  const Ran ran =
      run_runbook({"doctor", "r.lua", "--output", "json"}, folder.path(), with_tools(folder));
  CHECK(ran.exit == 40);
  const Json json = parse_json(ran.out, "doctor");
  CHECK(json.at("ok") == false);
  CHECK(json.at("checks").back().at("check") == "test-absent");
  CHECK(json.at("checks").back().at("state") == "wrong");
}

TEST_CASE("The findings of doctor are wrapped beside their names on a terminal", "[cli][doctor]") {
  const std::vector<Finding> findings = {
      {Finding::State::ok, "kubectl", "1.32.4, /usr/local/bin/kubectl (required: >=1.27)", ""},
      {Finding::State::wrong, "devspace", "RB1401: devspace is not on PATH (required version: >=6)",
       "install devspace: https://www.devspace.sh/docs/getting-started/installation"}};
  CHECK(findings_page(findings, 80) ==
        "ok     kubectl    1.32.4, /usr/local/bin/kubectl (required: >=1.27)\n"
        "WRONG  devspace   RB1401: devspace is not on PATH (required version: >=6)\n"
        "                  -> install devspace:\n"
        "                     https://www.devspace.sh/docs/getting-started/installation\n"
        "1 problem\n");
  CHECK(findings_page(findings, 40) ==
        "ok     kubectl    1.32.4,\n"
        "                  /usr/local/bin/kubectl\n"
        "                  (required: >=1.27)\n"
        "WRONG  devspace   RB1401: devspace is\n"
        "                  not on PATH (required\n"
        "                  version: >=6)\n"
        "                  -> install devspace:\n"
        "                     https://www.devspace.sh/docs/getting-started/installation\n"
        "1 problem\n");
}

TEST_CASE("doctor of a recipe takes its parameters, and asks tools about what they name",
          "[cli][doctor]") {
  const Folder folder;
  folder.write(
      "r.lua",
      "recipe { params = { context = param.string {}, nodes = param.path { required = false "
      "} },\n  needs = { kubectl = { version = '>=1.24', unless = 'nodes', with = { context "
      "= 'context' } } } }\nstep('a', function() end)\n");
  // Says what it was asked, as the check's first line.
  add_script(folder, "kubectl",
             "case \"$1\" in version) echo '{\"clientVersion\":{\"gitVersion\":\"v1.30.1\"}}';; *) "
             "echo \"$@\";; esac");
  const auto doctor = [&](std::vector<std::string> typed) {
    std::vector<std::string> words = {"doctor", "r.lua"};
    words.insert(words.end(), typed.begin(), typed.end());
    return run_runbook(words, folder.path(), with_tools(folder));
  };
  const Ran west = doctor({"-p", "context=west"});
  CHECK(west.exit == 0);
  CHECK_THAT(west.out, ContainsSubstring("--context=west") && !ContainsSubstring("kubeconfig"));
  CHECK_THAT(west.out, !ContainsSubstring("is required"));
  CHECK_THAT(doctor({}).out, !ContainsSubstring("--context="));
  CHECK_THAT(doctor({"-p", "nodes=list.txt"}).out, !ContainsSubstring("kubectl"));
  const Ran unknown = doctor({"-p", "contex=west"});
  CHECK(unknown.exit == 40);
  CHECK_THAT(unknown.out, ContainsSubstring("no parameter contex; did you mean context?"));
}
