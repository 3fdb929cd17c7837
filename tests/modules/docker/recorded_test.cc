// The modules docker and compose with what a real docker has said (recorded/README.md).

#include <signal.h>

#include <algorithm>

#include "tests/fakes/tool/fake_tool.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

void play_all(FakeTool& docker, const std::string& name, int count) {
  std::vector<std::string> cases;
  for (int number = 1; number <= count; ++number) {
    cases.push_back(name + "-" + std::to_string(number));
  }
  docker.play(cases);
}

/// The folder of cases as if they had been recorded with `place` of this one.
std::string cases_for(const Folder& folder, const std::string& place) {
  std::string cases = (folder.path() / "cases").string();
  run_program({"sh", "-c", "cp -r \"$0\" \"$1\" && sed -i \"s|FOLDER|$PWD/$2|g\" \"$1\"/*",
               TEST_FOLDER "/recorded", cases, place},
              folder.path());
  return cases;
}

Ran run_with(const FakeTool& docker, const Folder& folder, const std::string& call) {
  folder.write("r.lua",
               "local docker = require 'docker'\n"
               "output { made = step('it', function() return " +
                   call + ".name end) }\n");
  return run_runbook({"run", "--fresh", "r.lua"}, folder.path(),
                     {{"PATH", docker.path_variable()}});
}

}  // namespace

TEST_CASE("A container is waited for until it is healthy, and left alone the next time",
          "[recorded]") {
  const std::string up =
      "docker.up { 'box:1', 'httpd', '-f', name = 'web',\n"
      "  flags = { '--health-cmd', 'test -e /bin/sh', '--health-interval', '1s' } }";
  const Folder folder;
  FakeTool docker("docker", TEST_FOLDER "/recorded");
  play_all(docker, "new", 7);
  play_all(docker, "same", 8);
  for (const char* time : {"first", "second"}) {
    const Ran ran = run_with(docker, folder, up);
    INFO(time << ": " << ran.err);
    CHECK(ran.exit == 0);
    CHECK(ran.out == "made: web\n");
  }
  const std::vector<std::string> played = docker.played();
  CHECK(std::ranges::count(played, "new-2") == 1);  // run --detach
}

TEST_CASE("A container that is ill says what its health check said", "[recorded]") {
  const Folder folder;
  FakeTool docker("docker", TEST_FOLDER "/recorded");
  play_all(docker, "ill", 8);
  const Ran ran = run_with(docker, folder,
                           "docker.up { 'box:1', 'httpd', '-f', name = 'ill', flags = {\n"
                           "  '--health-cmd', 'echo no disk; false', '--health-interval', '1s',\n"
                           "  '--health-retries', '1' } }");
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err,
             ContainsSubstring("the container ill is unhealthy; health check output: no disk") &&
                 ContainsSubstring("docker logs ill"));
}

TEST_CASE("A word of docker in the wrong place is refused before anything runs", "[recorded]") {
  const auto [call, said] =
      GENERATE(std::pair("docker.run { '--rm', 'box:1' }", "\"--rm\" is not an image name"),
               std::pair("docker.run { 'box:1', flags = { '--rm' } }", "does not accept --rm"));
  const Folder folder;
  const FakeTool docker("docker", TEST_FOLDER "/recorded");
  const Ran ran = run_with(docker, folder, call);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said));
  CHECK(docker.played().empty());
}

TEST_CASE("Where no daemon answers, that is said", "[recorded]") {
  const std::string message = GENERATE(
      "Cannot connect to the Docker daemon at unix:///none. Is the docker daemon running?\n",
      "failed to connect to the docker API at unix:///none; check if the path is correct and if "
      "the daemon is running: dial unix /none: connect: no such file or directory\n");
  const Folder folder;
  FakeTool docker("docker", TEST_FOLDER "/recorded");
  docker.play("down", {"ps", "--all", "--no-trunc", "--quiet", "--filter", "name=^/web$"}, "",
              message, 1);
  const Ran ran = run_with(docker, folder, "docker.up { 'box:1', 'true', name = 'web' }");
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("the Docker daemon is not reachable") &&
                          ContainsSubstring("systemctl start docker"));
}

TEST_CASE("What a build says is not taken for words of compose", "[recorded]") {
  const Folder folder;
  FakeTool docker("docker", TEST_FOLDER "/recorded");
  docker.play("failing", {"build", "."}, "", "No module named 'shop.services.mail'\n", 1);
  const Ran ran = run_with(docker, folder, "docker.command { 'build', '.', idempotent = true }");
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("No module named 'shop.services.mail'") &&
                          !ContainsSubstring("the Compose file is invalid"));
}

TEST_CASE("A project is up, or says which service is ill, and another folder's is refused",
          "[recorded]") {
  const Folder folder;
  folder.write("shop/compose.yaml", "");
  folder.write("other/compose.yaml", "");
  FakeTool docker("docker", cases_for(folder, "shop"));
  const auto run = [&](const std::string& place) {
    folder.write("r.lua", "local shop = require('compose').project { 'shop', folder = '" + place +
                              "' }\nlocal services = step('up', function() return shop:up() end)\n"
                              "output { setup = services[2].exit, db = services[1].health }\n");
    return run_runbook({"run", "--fresh", "r.lua"}, folder.path(),
                       {{"PATH", docker.path_variable()}});
  };
  SECTION("up") {
    play_all(docker, "compose-up", 11);
    const Ran ran = run("shop");
    INFO(ran.err);
    CHECK(ran.out == "db: healthy\nsetup: 0\n");
    const Ran other = run("other");
    INFO(other.err);
    CHECK(other.exit == 1);
    CHECK_THAT(other.err,
               ContainsSubstring("a project named shop already exists in a different directory, " +
                                 (folder.path() / "shop").string()));
  }
  SECTION("ill") {
    play_all(docker, "compose-ill", 8);
    const Ran ran = run("shop");
    INFO(ran.err);
    CHECK(ran.exit == 1);
    CHECK_THAT(ran.err, ContainsSubstring(
                            "the container shop-db-1 is unhealthy; health check output: no data"));
  }
}

TEST_CASE("Containers and images are what a killed run wanted, as docker tells it", "[recorded]") {
  // What is done, at which answer the run is killed, and what docker says up to the end.
  using Cases = std::vector<std::string>;
  const auto [call, killed_at, cases] = GENERATE(table<std::string, std::string, Cases>({
      {"docker.remove { 'web' }", "remove-3", {"remove-1", "remove-2", "remove-3"}},
      {"docker.remove { 'web' }",
       "remove-3",
       {"remove-1", "remove-2", "remove-3", "removing-1", "removing-2", "removing-3",
        "removing-4"}},
      {"docker.remove { 'web' }", "remove-3", {"remove-1", "remove-2", "remove-3", "removed-1"}},
      {"docker.build('site', { tag = 'site:1' })", "build-1", {"build-1", "build-2"}},
  }));
  const Folder folder;
  folder.write("site/Dockerfile", "");
  FakeTool docker("docker", cases_for(folder, "site"));
  docker.play(cases);
  docker.before(killed_at, "mkdir \"$folder/killed\" 2>/dev/null && { kill -9 $PPID; sleep 60; }");
  folder.write("r.lua",
               "local docker = require 'docker'\nstep('it', function() " + call + " end)\n");
  const Environment environment{{"PATH", docker.path_variable()}};
  CHECK(run_runbook({"run", "r.lua"}, folder.path(), environment).exit == 128 + SIGKILL);
  const Ran resumed = run_runbook({"resume"}, folder.path(), environment);
  INFO(call << cases.size() << resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(docker.played().back() == cases.back());
}

TEST_CASE("A run goes on with the daemon that it began with, and with no other", "[recorded]") {
  const std::vector<std::string> which = {"info", "--format", "{{.Name}} {{.ID}}"};
  const Folder folder;
  FakeTool docker("docker", TEST_FOLDER "/recorded");
  docker.play("here", which, "laptop AAAA:BBBB\n");
  docker.play("there", which, "production CCCC:DDDD\n");
  folder.write("r.lua",
               "local engine = require('docker').engine {}\n"
               "step('it', function() fail 'not today' end)\n");
  const Environment environment{{"PATH", docker.path_variable()}};
  CHECK(run_runbook({"run", "r.lua"}, folder.path(), environment).exit == 1);
  const Ran resumed = run_runbook({"resume"}, folder.path(), environment);
  INFO(resumed.err);
  CHECK(resumed.exit == 12);
  CHECK_THAT(resumed.err, ContainsSubstring("laptop") && ContainsSubstring("production"));
}

TEST_CASE("A compose without a version number satisfies needs, and a missing one does not",
          "[recorded]") {
  const bool is_installed = GENERATE(true, false);
  const Folder folder;
  FakeTool docker("docker", TEST_FOLDER "/recorded");
  if (is_installed) {
    docker.play("dev", {"compose", "version"}, "Docker Compose version dev\n");
  } else {
    docker.play("missing", {"compose", "version"}, "", "docker: unknown command: docker compose\n",
                1);
  }
  folder.write("r.lua", "recipe { needs = { compose = '>=2.22' } }\nstep('it', function() end)\n");
  const Ran ran = run_runbook({"run", "r.lua"}, folder.path(), {{"PATH", docker.path_variable()}});
  INFO(ran.err);
  CHECK((ran.exit == 0) == is_installed);
}
