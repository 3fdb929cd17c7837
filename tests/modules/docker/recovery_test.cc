// How a resume settles docker.run, with a mock of docker that can lose its container.

#include <signal.h>

#include <cstdlib>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Keeps one container, whose exit status is in the file `container`. `run` kills the engine once
/// if the file `kill` says when.
constexpr const char* kMockDocker = R"sh(#!/bin/sh
kill_if() { if grep -qs "$1" kill; then rm kill; kill -9 $PPID; exit; fi; }
case $1 in
  info) echo 'mock 1' ;;
  ps) if [ -e container ]; then echo 0123456789abcdef; fi ;;
  container)
    printf '{"id":"0123456789abcdef","name":"/payer","state":{"Status":"exited","ExitCode":%s}}\n' \
      "$(cat container)" ;;
  logs) echo receipt ;;
  rm) rm container ;;
  run)
    kill_if before
    for argument; do
      if [ "$previous" = --cidfile ]; then printf 0123456789abcdef >"$argument"; fi
      previous=$argument
    done
    echo 0 >container; echo paid >>ledger
    kill_if after
    echo receipt ;;
esac
)sh";

constexpr const char* kCurrentCall = "require('docker').run { 'box:1', 'pay' }";

/// The call that docker.run of the released versions recorded.
constexpr const char* kReleasedCall = R"lua(require('process').run {
  'docker', 'run', '--label', 'runbook.call=1', 'box:1', 'pay', as = 'docker.run', intent = {
    identity = { { 'box:1', 'pay' }, {}, '', '' }, id = uuid(), image = 'box:1', daemon = 'mock 1', built_in = true,
  },
})lua";

class MockedProject {
 public:
  MockedProject() {
    std::filesystem::permissions(folder.write("bin/docker", kMockDocker),
                                 std::filesystem::perms::owner_all);
  }
  Ran runbook(const std::vector<std::string>& arguments, const std::string& call) const {
    folder.write("r.lua", "step('pay', function() " + call + " end)\n");
    return run_runbook(arguments, folder.path(),
                       {{"PATH", (folder.path() / "bin").string() + ":" + std::getenv("PATH")}});
  }

  const Folder folder;
};

}  // namespace

TEST_CASE("A resume repeats docker.run only on evidence that it failed or never started",
          "[recovery]") {
  // The container's status at the resume (empty: it is gone), the resume's exit code, the ledger.
  const auto [call, moment, status, exit, ledger] =
      GENERATE(table<std::string, std::string, std::string, int, std::string>({
          {kCurrentCall, "before", "", 0, "paid\n"},
          {kCurrentCall, "after", "0", 0, "paid\n"},
          {kCurrentCall, "after", "", 11, "paid\n"},
          {kCurrentCall, "after", "137", 11, "paid\n"},
          {kCurrentCall, "after", "255", 11, "paid\n"},
          {kCurrentCall, "after", "1", 0, "paid\npaid\n"},
          {kReleasedCall, "after", "0", 0, "paid\n"},
          {kReleasedCall, "after", "", 11, "paid\n"},
          {kReleasedCall, "after", "1", 11, "paid\n"},
      }));
  const MockedProject project;
  project.folder.write("kill", moment);
  REQUIRE(project.runbook({"run", "r.lua"}, call).exit == 128 + SIGKILL);
  std::filesystem::remove(project.folder.path() / "container");
  if (!status.empty()) {
    project.folder.write("container", status);
  }
  const Ran resumed = project.runbook({"resume"}, kCurrentCall);
  INFO(call << " " << moment << " " << status << "\n" << resumed.err);
  CHECK(resumed.exit == exit);
  CHECK(project.folder.read("ledger") == ledger);
}

TEST_CASE("A docker.run that a released version finished is replayed", "[recovery]") {
  const MockedProject project;
  REQUIRE(project.runbook({"run", "r.lua"}, std::string(kReleasedCall) + " fail 'later'").exit ==
          1);
  CHECK(project.runbook({"resume"}, kCurrentCall).exit == 0);
  CHECK(project.folder.read("ledger") == "paid\n");
}

TEST_CASE("docker.run needs no permission other than to run docker", "[recovery]") {
  const MockedProject project;
  project.folder.write("limited.lua", "recipe { allow = { run = { 'docker' } } }\n" +
                                          ("step('pay', function() " + std::string(kCurrentCall)) +
                                          " end)\n");
  const Ran ran = project.runbook({"run", "limited.lua"}, "");
  INFO(ran.err);
  CHECK(ran.exit == 0);
}

TEST_CASE("A docker.run that is marked as done without a result lets the step continue",
          "[recovery]") {
  const MockedProject project;
  project.folder.write("kill", "after");
  REQUIRE(project.runbook({"run", "r.lua"}, kCurrentCall).exit == 128 + SIGKILL);
  std::filesystem::remove(project.folder.path() / "container");
  REQUIRE(project.runbook({"resume"}, kCurrentCall).exit == 11);
  project.runbook({"mark", "@last", "pay", "call-done", "--reason", "checked"}, kCurrentCall);
  CHECK(project.runbook({"resume"}, kCurrentCall).exit == 0);
  CHECK(project.folder.read("ledger") == "paid\n");
}
