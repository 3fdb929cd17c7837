// The module compose against a real daemon: the second tier.

#include <signal.h>

#include "tests/modules/docker/daemon.h"
#include "tests/modules/killing_tool.h"
#include "tests/modules/watched_tool.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// db is healthy if it has a file, web wants db, and setup ends with what EXIT says.
constexpr const char* kShop = R"yaml(services:
  db:
    image: box:1
    command: sh -c "touch /$${FILE:-up}; sleep 600"
    environment: {FILE: "$FILE", PASSWORD: "$DB_PASSWORD"}
    stop_signal: KILL
    healthcheck: {test: "test -e /up || { echo no data; false; }", interval: 1s, retries: 2}
  web:
    image: box:1
    command: sleep 600
    stop_signal: KILL
    depends_on: {db: {condition: service_healthy}}
  setup:
    image: box:1
    command: sh -c "echo ready $$PASSWORD; exit $${EXIT:-0}"
    environment: {EXIT: "$EXIT", PASSWORD: "$DB_PASSWORD"}
)yaml";

struct ComposeProject {
  ComposeProject() { folder.write("shop/compose.yaml", kShop); }
  ~ComposeProject() {
    run_program({"sh", "-c", "docker rm -f $(docker ps -aq); docker network prune -f"},
                folder.path(), daemon.environment());
  }
  Ran run(const std::string& recipe, Environment environment) const {
    environment["DB_PASSWORD"] = "hunter2-hunter2";
    folder.write("r.lua",
                 "local compose = require 'compose'\n"
                 "local password = secret('PASSWORD', { env = 'DB_PASSWORD' })\n" +
                     recipe);
    return run_runbook({"run", "--fresh", "r.lua"}, folder.path(), environment);
  }
  Ran run(const std::string& recipe) const { return run(recipe, daemon.environment()); }
  /// As that of a run.
  Environment environment() const {
    Environment environment = daemon.environment();
    environment["DB_PASSWORD"] = "hunter2-hunter2";
    return environment;
  }
  /// A compose that was cut off leaves the id of the container before in front of a name.
  std::string containers() const {
    return run_program({"sh", "-c",
                        "docker ps --all --format '{{.Names}} {{.State}}' | "
                        "sed -E 's/^[0-9a-f]{12}_//' | sort"},
                       folder.path(), daemon.environment())
        .out;
  }

  const DockerDaemon& daemon = DockerDaemon::of_this_executable();
  const Folder folder;
};

std::string up(const std::string& env) {
  return "local shop = compose.project { 'shop', folder = 'shop', env = { DB_PASSWORD = password" +
         env + " } }\nstep('up', function() return shop:up() end)\n";
}

}  // namespace

TEST_CASE("The examples of compose do what they say", "[.docker]") {
  const ComposeProject project;
  project.folder.write("shop/Dockerfile",
                       "FROM box:1\nWORKDIR /app\nRUN printf '#!/bin/sh\\n' >seed.sh && chmod +x "
                       "seed.sh\nCMD sleep 600\n");
  project.folder.write(
      "shop/compose.yaml",
      "services: {db: {build: ., stop_signal: KILL, environment: [DB_PASSWORD]}}\n");
  for (const char* name : {"up", "status", "run", "down"}) {
    const Ran ran = run_runbook(
        {"run", std::string(SOURCE_FOLDER "/modules/compose/examples/") + name + ".lua"},
        project.folder.path(), project.environment());
    INFO(name << ": " << ran.err);
    CHECK(ran.exit == 0);
  }
  CHECK(project.containers().empty());
}

TEST_CASE("A project is up when its services are healthy, run, or have done their work",
          "[.docker]") {
  const ComposeProject project;
  const Ran ran = project.run(up("") + R"lua(
local said = {}
for _, one in ipairs(step('look', function() return shop:status() end)) do
  said[one.service] = ('%s %s %s'):format(one.state, one.health or '-', one.exit or '-')
end
step('down', function() shop:down() end)
output(said)
)lua");
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(ran.out == "db: running healthy -\nsetup: exited - 0\nweb: running - -\n");
  CHECK(project.containers().empty());
  CHECK(run_program({"grep", "-r", "hunter2", ".runbook"}, project.folder.path()).exit == 1);
}

TEST_CASE("A project that is not up says which service is ill, and why", "[.docker]") {
  const ComposeProject project;
  const Ran ill = project.run(up(", FILE = 'other'"));
  INFO(ill.err);
  CHECK(ill.exit == 1);
  CHECK_THAT(ill.err, ContainsSubstring("shop-db-1 is unhealthy; health check output: no data"));
  const WatchedTool docker(DockerDaemon::program(), project.daemon.environment());
  const Ran ended = project.run(up(", EXIT = 3"), docker.environment());
  INFO(ended.err);
  CHECK(docker.places_of_hunter2(project.folder, ended).empty());
  CHECK(ended.exit == 1);
  CHECK_THAT(ended.err,
             ContainsSubstring("shop-setup-1 exited with status 3") && ContainsSubstring("ready"));
}

TEST_CASE("What people get wrong with Compose is said, and what helps", "[.docker]") {
  const auto [file, call, said,
              hint] = GENERATE(table<std::string, std::string, std::string, std::string>({
      {"", "up()", "there is no compose.yaml in this directory", "set the folder or files option"},
      {"services: {web: {image: 'box:${TAG:?}'}}\n", "up()",
       "a variable that the Compose files require has no", "env = { NAME"},
      {"services: {web: {image: 'box:1'}}\n", "up { services = { 'db' } }",
       "the Compose files do not define this service", "docker compose config --services"},
      {"services: {web: {imag: 'box:1'}}\n", "up()", "the Compose file is invalid",
       "correct the reported error"},
  }));
  const ComposeProject project;
  std::filesystem::create_directories(project.folder.path() / "other");
  if (!file.empty()) {
    project.folder.write("other/compose.yaml", file);
  }
  const Ran ran = project.run(
      "local shop = compose.project { 'other', folder = 'other' }\nstep('up', function() shop:" +
      call + " end)\n");
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said) && ContainsSubstring(hint));
}

TEST_CASE("A service that has ended once is waited for until it is healthy", "[.docker]") {
  const ComposeProject project;
  project.folder.write("shop/compose.yaml", R"yaml(services:
  late:
    image: box:1
    command: sh -c "test -e /begun || { touch /begun; exit 1; }; sleep 4; touch /up; sleep 600"
    restart: always
    stop_signal: KILL
    healthcheck: {test: test -e /up, interval: 1s, retries: 60}
)yaml");
  const Ran ran = project.run(up(""));
  INFO(ran.err);
  CHECK(ran.exit == 0);
}

TEST_CASE("A project of the same name from another folder is refused", "[.docker]") {
  const ComposeProject project;
  project.folder.write("other/compose.yaml",
                       "services: {web: {image: 'box:1', command: 'true'}}\n");
  CHECK(project.run(up("")).exit == 0);
  for (const char* call : {"up", "down", "status"}) {
    const Ran ran = project.run(
        "local other = compose.project { 'shop', folder = 'other' }\n"
        "step('it', function() return other:" +
        std::string(call) + "() end)\n");
    INFO(ran.err);
    CHECK(ran.exit == 1);
    CHECK_THAT(ran.err,
               ContainsSubstring("a project named shop already exists in a different directory, " +
                                 (project.folder.path() / "shop").string()));
  }
  CHECK_THAT(project.containers(), ContainsSubstring("shop-db-1 running"));
  const Ran same = project.run(
      "local same = compose.project { 'shop', folder = 'shop/' }\n"
      "step('it', function() return same:status() end)\n");
  INFO(same.err);
  CHECK(same.exit == 0);
}

TEST_CASE("A project is changed or ended once, whenever the run was killed", "[.docker]") {
  const CutAt moment = GENERATE(CutAt::before, CutAt::during, CutAt::after);
  // What is done, where it is killed, and what is there in the end.
  const auto [call, words, left] = GENERATE(table<std::string, std::string, std::string>({
      {"up { env = { AGE = 'new' } }", " up --detach ", "shop-one-1 running\nshop-two-1 running\n"},
      {"down()", " down ", ""},
  }));
  const ComposeProject project;
  const std::string service =
      "{image: 'box:1', command: sleep 600, stop_signal: KILL, environment: [AGE]}";
  project.folder.write("shop/compose.yaml",
                       "services: {one: " + service + ", two: " + service + "}\n");
  run_program({"sh", "-c", "cd shop && docker compose -p shop up -d"}, project.folder.path(),
              project.daemon.environment());
  const KillingTool tool(DockerDaemon::program(), moment, words, project.daemon.environment(),
                         "0.5");
  const Ran killed = project.run(
      "local shop = compose.project { 'shop', folder = 'shop' }\nstep('it', function() shop:" +
          call + " end)\n",
      tool.environment());
  INFO(static_cast<int>(moment) << call << killed.err);
  CHECK(killed.exit == 128 + SIGKILL);
  const Ran resumed = run_runbook({"resume"}, project.folder.path(), project.environment());
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.containers() == left);
  const std::string networks = project.daemon.docker({"network", "ls", "--format", "{{.Name}}"});
  CHECK((networks.find("shop_default") != std::string::npos) == !left.empty());
}

TEST_CASE("compose.up judges named services and their required dependencies", "[.docker]") {
  const auto [options, exit] = GENERATE(table<std::string, int>({
      {"services = { 'web' }", 1},
      {"services = { 'proxy' }", 1},
      {"services = { 'web' }, flags = { '--no-deps' }", 0},
      {"services = { 'tolerant' }", 0},
      {"services = { 'migrate' }", 0},
      {"services = { 'none' }", 0},
  }));
  const ComposeProject project;
  project.folder.write("compose.yaml", R"yaml(
x-box: &box {image: "box:1", network_mode: none, stop_signal: KILL, command: [sleep, "600"]}
services:
  db: {<<: *box, command: [sh, -c, "exit 2"]}
  web: {<<: *box, depends_on: [db]}
  proxy: {<<: *box, depends_on: [web], profiles: [edge]}
  tolerant: {<<: *box, depends_on: {db: {condition: service_started, required: false}}}
  migrate: {<<: *box, command: ["true"], healthcheck: {test: [CMD, "true"], interval: 5s}}
  none: {<<: *box, deploy: {replicas: 0}}
)yaml");
  run_program({"docker", "compose", "-p", "shop", "up", "db"}, project.folder.path(),
              project.environment());
  const Ran ran =
      project.run("local shop = compose.project 'shop'\nstep('up', function() shop:up { " +
                  options + " } end)\n");
  INFO(options << ran.err);
  CHECK(ran.exit == exit);
  CHECK((ran.err.find("shop-db-1 exited with status 2") != std::string::npos) == (exit == 1));
}

TEST_CASE("A compose file in a subdirectory is rejected if it would miss its .env or data",
          "[.docker]") {
  const std::string missed = GENERATE(as<std::string>(), "deploy/.env", "deploy/data");
  const ComposeProject project;
  project.folder.write("deploy/compose.yaml",
                       "services: {app: {image: 'box:1', network_mode: none, command: 'true', "
                       "volumes: ['./data:/data']}}\n");
  const auto run = [&](const std::string& more, const std::string& call) {
    return project.run("local shop = compose.project { 'shop', files = { 'deploy/compose.yaml' }" +
                       more + " }\nstep('it', function() shop:" + call + " end)\n");
  };
  project.folder.write(missed == "deploy/data" ? "deploy/data/db" : missed, "TAG=prod\n");
  const Ran rejected = run("", "up()");
  CHECK(rejected.exit == 1);
  CHECK_THAT(rejected.err, ContainsSubstring(missed) && ContainsSubstring("folder = \"deploy\""));
  CHECK(run("", "run { 'run', 'app' }").exit == 1);
  CHECK(project.containers().empty());
  CHECK(run(", folder = '.'", "up()").exit == 0);
  if (missed == "deploy/data") {  // the root has its own now
    CHECK(run("", "up()").exit == 0);
  }
  CHECK(run("", "down()").exit == 0);
  CHECK(project.containers().empty());
}

TEST_CASE("A project that was started through a symbolic link is the same project", "[.docker]") {
  const ComposeProject project;
  project.folder.write("shop/compose.yaml", "services: {app: {image: 'box:1', command: 'true'}}\n");
  std::filesystem::create_directory_symlink("shop", project.folder.path() / "current");
  run_program({"sh", "-c", "cd current && docker compose -p shop up"}, project.folder.path(),
              project.environment());
  REQUIRE(project.containers() == "shop-app-1 exited\n");
  const Ran ran = project.run(up(""));
  INFO(ran.err);
  CHECK(ran.exit == 0);
}

TEST_CASE("compose.down also removes the services of inactive profiles", "[.docker]") {
  const ComposeProject project;
  const std::string service = "{image: 'box:1', command: sleep 600, stop_signal: KILL";
  project.folder.write("compose.yaml", "services: {app: " + service + "}, debug: " + service +
                                           ", profiles: [debug]}}\n");
  const Ran ran = project.run(R"lua(
local shop = compose.project { 'shop', files = { 'compose.yaml' } }
output { started = step('up', function() return #shop:up { profiles = { 'debug' } } end) }
step('down', function() shop:down() end)
)lua");
  INFO(ran.err);
  CHECK(ran.out == "started: 2\n");
  CHECK(project.containers().empty());
}

TEST_CASE("A missing compose plug-in is reported as such", "[.docker]") {
  const ComposeProject project;
  Environment environment = project.environment();
  environment["DOCKER_CONFIG"] = project.folder.path().string();
  if (run_program({"docker", "compose", "version"}, project.folder.path(), environment).exit == 0) {
    WARN("SKIPPED: this machine has a system-wide compose plug-in");
    return;
  }
  CHECK_THAT(project.run(up(""), environment).err,
             ContainsSubstring("the compose plugin is not installed"));
}
