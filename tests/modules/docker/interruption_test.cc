// Interrupted commands in containers, against a real daemon: none runs twice unless a person says
// so.

#include <signal.h>

#include "tests/engine/cli/killing.h"
#include "tests/modules/docker/docker_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// A call whose command appends to the ledger and then runs `rest`.
std::string payment(const DockerProject& project, const std::string& rest,
                    const std::string& options = "") {
  return "docker.run { 'box:1', 'sh', '-c', 'echo paid >>/v/ledger; " + rest +
         "', name = 'payer', volumes = { '" + project.folder.path().string() + ":/v' }, " +
         options + " }";
}

constexpr const char* kUntilReleased = "until test -e /v/go; do sleep 0.1; done; echo end";

/// Starts a run and returns its pid once the ledger has an entry.
int start_paying(const DockerProject& project, const std::string& call) {
  project.folder.write("r.lua", "local docker = require 'docker'\n" +
                                    ("output { said = step('pay', function() return " + call) +
                                    ".text end) }\n");
  const int pid =
      start_runbook({"run", "r.lua"}, project.folder.path(), project.daemon.environment());
  REQUIRE(eventually([&] { return std::filesystem::exists(project.folder.path() / "ledger"); }));
  return pid;
}

/// Returns once no client of the run is left that could forward a signal.
void wait_for_reaper(const DockerProject& project) {
  REQUIRE(eventually([&] { return reaper_of(project.folder) == 0; }));
}

}  // namespace

TEST_CASE("A container outlives a killed or stopped run, and the resume takes its result",
          "[.docker]") {
  const int signal = GENERATE(SIGKILL, SIGINT);
  const DockerProject project;
  const int pid = start_paying(
      project, payment(project, std::string("trap \"exit 1\" INT TERM; ") + kUntilReleased));
  kill(pid, signal);
  if (signal == SIGINT && DockerDaemon::uses_current_client()) {  // it ignores the first Ctrl-C
    REQUIRE(eventually([&] {
      return project.folder.read("background.out").find("Ctrl-C again") != std::string::npos;
    }));
    kill(pid, signal);
  }
  CHECK(wait_for(pid) != 0);
  wait_for_reaper(project);
  project.folder.write("go", "");
  const Ran resumed = project.resume();
  INFO(resumed.err);
  CHECK(resumed.out == "said: end\n");
  CHECK(project.folder.read("ledger") == "paid\n");
  CHECK(project.daemon.docker({"ps", "--all", "--quiet"}).empty());
}

TEST_CASE("A container that was pruned before the resume has an unknown outcome", "[.docker]") {
  const DockerProject project;
  const int pid = start_paying(project, payment(project, kUntilReleased));
  kill(pid, SIGKILL);
  wait_for(pid);
  project.folder.write("go", "");
  project.daemon.docker({"wait", "payer"});
  project.daemon.docker({"container", "prune", "--force"});
  const Ran resumed = project.resume();
  CHECK(resumed.exit == 11);
  CHECK_THAT(resumed.err, ContainsSubstring("was removed before the result was recorded"));
  CHECK(project.folder.read("ledger") == "paid\n");
}

TEST_CASE("A killed container has an unknown outcome until a person decides", "[.docker]") {
  const DockerProject project;
  const int pid = start_paying(project, payment(project, kUntilReleased));
  project.daemon.docker({"kill", "payer"});
  CHECK(wait_for(pid) == 11);
  const Ran resumed = project.resume();
  CHECK(resumed.exit == 11);
  CHECK_THAT(resumed.err, ContainsSubstring("SIGKILL") && ContainsSubstring("on_unknown"));
  CHECK(project.folder.read("ledger") == "paid\n");
  project.folder.write("go", "");
  run_runbook({"mark", "@last", "pay", "not-done", "--reason", "checked"}, project.folder.path());
  CHECK(project.resume().out == "said: end\n");
  CHECK(project.folder.read("ledger") == "paid\npaid\n");
  CHECK(project.daemon.docker({"ps", "--all", "--quiet"}).empty());
}

TEST_CASE("A timeout stops the container, and its outcome is unknown whatever its status",
          "[.docker]") {
  const DockerProject project;
  const Ran ran = project.run(step_of(
      payment(project, std::string("trap \"exit 0\" TERM; ") + kUntilReleased, "timeout = '5s'")));
  CHECK(ran.exit == 11);
  CHECK_THAT(ran.err, ContainsSubstring("did not finish within 5s"));
  CHECK(project.daemon.docker({"ps", "--quiet"}).empty());
  CHECK(project.resume().exit == 11);
  CHECK(project.folder.read("ledger") == "paid\n");
}

TEST_CASE("With check = false the status of a signal is a result", "[.docker]") {
  const DockerProject project;
  CHECK(project
            .run("output { code = step('it', function() return " +
                 payment(project, "exit 137", "check = false") + ".code end) }\n")
            .out == "code: 137\n");
}

TEST_CASE("An interrupted docker exec has an unknown outcome", "[.docker]") {
  const std::string rest = GENERATE("'kill -9 $$'", "'sleep 600', timeout = '2s'");
  const DockerProject project;
  project.daemon.docker({"run", "--detach", "--name", "web", "box:1", "sleep", "600"});
  const Ran ran =
      project.run(step_of("docker.command { 'exec', 'web', 'sh', '-c', " + rest + " }"));
  INFO(ran.err);
  CHECK(ran.exit == 11);
}

TEST_CASE("A step that may repeat its calls retries a container that failed", "[.docker]") {
  const DockerProject project;
  const Ran ran = project.run("local volume = '" + project.folder.path().string() + R"lua(:/v'
step('pay', { retry = { attempts = 3, initial = '10ms' }, idempotent = true }, function()
  docker.run { 'box:1', 'sh', '-c', 'echo paid >>/v/ledger; test $(wc -l </v/ledger) = 2', volumes = { volume } }
end))lua");
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(project.folder.read("ledger") == "paid\npaid\n");
}
