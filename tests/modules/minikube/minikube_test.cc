// The module minikube, with the stand-in of tests/fakes/minikube, which answers as the real one
// does.

#include <signal.h>

#include <cstdlib>

#include "tests/modules/killing_tool.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// A project, and a minikube on PATH that knows no cluster yet.
class Machine {
 public:
  Machine() {
    std::filesystem::copy(SOURCE_FOLDER "/tests/fakes/minikube/minikube", program());
    environment = {{"HOME", tool.path().string()},
                   {"PATH", tool.path().string() + ":" + std::getenv("PATH")}};
  }

  std::filesystem::path program() const { return tool.path() / "minikube"; }
  Ran run(const std::string& recipe) const { return run(recipe, environment); }
  Ran run(const std::string& recipe, const Environment& with) const {
    project.write("r.lua", "local minikube = require 'minikube'\n" + recipe);
    return run_runbook({"run", "--fresh", "r.lua"}, project.path(), with);
  }
  /// All that minikube was asked.
  std::string asked() const { return tool.read("minikube.state/asked"); }
  std::string made_with() const { return tool.read("minikube.state/minikube/made_with"); }

  const Folder tool, project;
  Environment environment;
};

constexpr const char* kStart =
    "output(step('start', function()\n"
    "  return minikube.start { cpus = 4, memory = '4g', disk = '64g', addons = { 'ingress' } }\n"
    "end))\n";

}  // namespace

TEST_CASE("The examples of minikube do what they say", "[minikube]") {
  const Machine machine;
  machine.project.write("pages/index.html", "hello");
  for (const char* name : {"start", "images", "mount", "run", "delete"}) {
    const Ran ran = run_runbook(
        {"run", std::string(SOURCE_FOLDER "/modules/minikube/examples/") + name + ".lua"},
        machine.project.path(), machine.environment);
    INFO(name << ": " << ran.err);
    CHECK(ran.exit == 0);
  }
  CHECK(run_program({machine.program().string(), "status"}, machine.project.path(),
                    machine.environment)
            .exit == 85);
}

TEST_CASE("A cluster is made with its size, and one that runs is left alone", "[minikube]") {
  const Machine machine;
  CHECK(machine.run(kStart).out == "context: minikube\n");
  CHECK(machine.made_with() == "--cpus=4\n--memory=4g\n--disk-size=64g\n");
  const std::string before = machine.asked();
  CHECK(machine.run(kStart).exit == 0);
  CHECK(machine.asked() == before + "status \naddons enable ingress\n");
}

TEST_CASE("A cluster whose start was cut off is started, whenever that was", "[minikube]") {
  const CutAt moment = GENERATE(from_range(kill_moments()));
  const Machine machine;
  machine.tool.write("start_takes", "0.5");
  const KillingTool tool(machine.program(), moment, " start ", machine.environment);
  const Ran killed = machine.run(kStart, tool.environment());
  CHECK(killed.exit == 128 + SIGKILL);
  CHECK(tool.has_killed());
  const Ran resumed = run_runbook({"resume"}, machine.project.path(), tool.environment());
  INFO(static_cast<int>(moment) << resumed.err);
  CHECK(resumed.out == "context: minikube\n");
  CHECK(machine.made_with() == "--cpus=4\n--memory=4g\n--disk-size=64g\n");
}

TEST_CASE("A cluster that the kubeconfig does not know is started", "[minikube]") {
  const Machine machine;
  REQUIRE(machine.run(kStart).exit == 0);
  machine.tool.write("minikube.state/minikube/is", "unknown");
  const std::string before = machine.asked();
  CHECK(machine.run(kStart).exit == 0);
  CHECK(machine.asked() == before + "status \nstart \naddons enable ingress\n");
}

TEST_CASE("Why a cluster does not start is said, and what helps", "[minikube]") {
  const auto [told, said, hint] = GENERATE(
      std::tuple("69 PROVIDER_DOCKER_NOT_RUNNING deadline exceeded", "docker is not responding",
                 "systemctl start docker"),
      std::tuple("55 DRV_DOCKER_NOT_RUNNING Found docker, but its service is not there",
                 "docker is not responding", "systemctl start docker"),
      std::tuple("69 PROVIDER_DOCKER_NEWGRP docker version: permission denied",
                 "this user has no permission to use docker", "usermod -aG docker"),
      std::tuple("57 DRV_AS_ROOT The driver should not be used with root privileges.",
                 "this driver cannot be used as root", "a non-root user in the docker group"),
      std::tuple("23 RSRC_OVER_ALLOC_MEM Requested memory is more than your system limit",
                 "minikube start: Requested memory is more than your system limit", ""));
  const Machine machine;
  machine.tool.write("fails/start", told);
  const Ran ran = machine.run(kStart);
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said) && ContainsSubstring(hint));
  // It leaves a cluster of which minikube can say nothing.
  CHECK(run_runbook({"resume"}, machine.project.path(), machine.environment).exit == 0);
}

TEST_CASE("Images are loaded on every call, and one that nobody has is named", "[minikube]") {
  const Machine machine;
  machine.tool.write("local_images", "shop/api:1.4\nweb\n");
  REQUIRE(machine.run(kStart).exit == 0);
  const auto bring = [&](const std::string& names) {
    return machine.run("step('bring', function() minikube.images { " + names + " } end)\n");
  };
  CHECK(bring("'shop/api:1.4'").exit == 0);
  const std::string before = machine.asked();
  CHECK(bring("'shop/api:1.4'").exit == 0);
  CHECK(machine.asked() == before + "image load shop/api:1.4\nimage ls\n");
  const Ran ran = bring("'shop/api:1.5'");
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("the image was not found"));
}

TEST_CASE("An image that does not arrive is named, though minikube says that all is well",
          "[minikube]") {
  const Machine machine;
  REQUIRE(machine.run(kStart).exit == 0);
  machine.tool.write("minikube.state/minikube/is", "stopped");
  const Ran ran = machine.run("step('bring', function() minikube.images { 'web' } end)\n");
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("web was not loaded into the cluster"));
}

TEST_CASE("A cluster that is stopped is said to be so", "[minikube]") {
  const Machine machine;
  REQUIRE(machine.run(kStart).exit == 0);
  machine.tool.write("minikube.state/minikube/is", "stopped");
  const Ran ran = machine.run("step('ask', function() minikube.run { 'ip', reads = true } end)\n");
  CHECK_THAT(ran.err, ContainsSubstring("minikube ip: the cluster is stopped"));
}

TEST_CASE("A folder is seen by the cluster until it is taken back", "[minikube]") {
  const Machine machine;
  if (run_program({"unshare", "--map-root-user", "--mount", "true"}, machine.project.path()).exit !=
      0) {
    WARN("SKIPPED: a minikube mount needs user and mount namespaces");
    return;
  }
  machine.project.write("pages/index.html", "hello");
  REQUIRE(machine.run(kStart).exit == 0);
  const Ran ran = machine.run(R"lua(
local service = require 'service'
local function see()
  return minikube.run { 'ssh', '--', 'cat /tmp/pages/index.html', reads = true, check = false }.stdout
end
step('show', function() minikube.mount('pages', { to = '/tmp/pages' }) end)
local seen = step('look', see)
step('take it back', function() service.stop 'minikube-mount' end)
output { seen = seen, later = step('look again', see) }
)lua");
  INFO(ran.err);
  CHECK(ran.out == "later: \nseen: hello\n");
}

TEST_CASE("A cluster with several nodes is started only if one of them is down", "[minikube]") {
  const Machine machine;
  REQUIRE(machine.run(kStart).exit == 0);
  const std::string worker = GENERATE("Running", "Stopped");
  machine.tool.write("worker", worker);
  const std::string before = machine.asked();
  CHECK(machine.run(kStart).exit == 0);
  CHECK(machine.asked() ==
        before + "status \n" + (worker == "Running" ? "" : "start \n") + "addons enable ingress\n");
}

TEST_CASE("A command that was killed inside the cluster's machine has an unknown outcome",
          "[minikube]") {
  const Machine machine;
  machine.tool.write("minikube", "#!/bin/sh\nexit 137\n");
  CHECK(machine.run("step('it', function() minikube.run { 'ssh', 'migrate' } end)\n").exit == 11);
}
