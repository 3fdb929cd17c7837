// Interrupted commands, and the records that a host keeps of them.
#include <signal.h>

#include <filesystem>
#include <string>

#include "engine/base/fs/file.h"
#include "tests/modules/ssh/project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

std::filesystem::path records_of(const Hosts& hosts) {
  return hosts.home() / ".local/state/runbook";
}

bool host_records_contain(const Hosts& hosts, const std::string& text) {
  return run_program({"grep", "-rq", text, "."}, records_of(hosts)).exit == 0;
}

/// Kills the run once its command has created the file `begun` on the host.
void kill_when_begun(const HostProject& project) {
  const int pid =
      start_runbook({"run", "r.lua"}, project.folder.path(), project.hosts.environment());
  CHECK(eventually([&] { return std::filesystem::exists(project.hosts.home() / "begun"); }));
  kill(pid, SIGKILL);
  wait_for(pid);
}

}  // namespace

TEST_CASE("A once command that timed out or was killed has an unknown outcome", "[ssh]") {
  const auto [call, reason] = GENERATE(table<std::string, std::string>({
      {"web:sh { 'echo paid >>ledger; exec sleep 60', timeout = '1s' }", "not finish within 1s"},
      {"web:run { 'sh', '-c', 'echo paid >>ledger; kill -9 $$' }", "interrupted by SIGKILL"},
  }));
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, "step('pay', function() " + call + " end)\n");
  for (const Ran& ran : {project.type({"run", "r.lua"}), project.type({"resume", "@last"})}) {
    CHECK(ran.exit == 11);
    CHECK_THAT(ran.err, ContainsSubstring(reason) && ContainsSubstring("on_unknown"));
  }
  CHECK(project.type({"mark", "@last", "pay", "call-done", "--reason", "checked"}).exit == 0);
  CHECK(project.type({"resume", "@last"}).exit == 0);
  CHECK(read_file(hosts.home() / "ledger") == "paid\n");
}

TEST_CASE("Status 141 is a failure, and check = false returns the status of a signal", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
output(step('it', function()
  local _, pipe = pcall(web.run, web, { 'sh', '-c', 'printf partial >&2; exit 141' })
  local killed = web:run { 'sh', '-c', 'exit 137', check = false }
  return { pipe = pipe.detail.exit, line = pipe.detail.lines[1], killed = killed.code }
end))
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.out == "killed: 137\nline: partial\npipe: 141\n");
}

TEST_CASE("A missing record means not begun only if the host's records are intact", "[ssh]") {
  const auto [damage, reason] = GENERATE(table<std::string, std::string>({
      {"true", ""},
      {"rm -r ./*", "the host has lost its record"},
      {"for boot in */boot; do echo earlier >$boot; done", "the host restarted"},
  }));
  const Hosts hosts(Hosts::Kind::folders);
  hosts.cut_off(CutOff::before, " run once ");
  const HostProject project(hosts, "step('pay', function() web:sh 'echo paid >>ledger' end)\n");
  CHECK(project.type({"run", "r.lua"}).exit == 128 + SIGKILL);
  REQUIRE(run_program({"sh", "-c", damage}, records_of(hosts)).exit == 0);
  const Ran resumed = project.type({"resume", "@last"});
  CHECK(resumed.exit == (reason.empty() ? 0 : 11));
  CHECK_THAT(resumed.err, ContainsSubstring(reason));
  CHECK(std::filesystem::exists(hosts.home() / "ledger") == reason.empty());
}

TEST_CASE("An idempotent step retries a once command that failed", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
output { said = step('it', { idempotent = true, retry = { attempts = 2, initial = '1ms' } }, function()
  return web:sh '[ -e tried ] || { touch tried; echo first; exit 1; }; echo second'.text
end) }
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.out == "said: second\n");
}

TEST_CASE("Recorded output is deleted by the next command or at the session's end", "[ssh]") {
  const std::string ending = GENERATE("step('fail', function() web:sh 'echo second; exit 3' end)",
                                      "step('ok', function() web:sh 'echo second' end) gate 'go'");
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
step('print', function() web:sh 'echo confidential' end)
step('search', function() web:sh 'grep -rl confidential .local >found || :' end)
)lua" + ending);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == (ending.find("gate") == std::string::npos ? 1 : 10));
  CHECK(read_file(hosts.home() / "found").empty());
  CHECK(std::filesystem::is_empty(records_of(hosts)));
}

TEST_CASE("Calls and host records of the previous release are resumed", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  // The journal as that release wrote it: one call has finished, and one is open.
  const HostProject project(hosts, R"lua(
local function old_call(program, script)
  require 'process'.sh { script, as = 'ssh.run', intent = {
    text = 'on web1: ' .. program, id = 'old-id', host = { host = 'web1' }, shown = program, check = true,
    identity = { 'web1', '', '', { program }, '' }, built_in = true,
  } }
end
step('it', function()
  old_call('./first', 'echo one')
  old_call('./second', 'kill -9 $PPID; sleep 60')
end)
)lua");
  CHECK(project.type({"run", "r.lua"}).exit == 128 + SIGKILL);
  const std::filesystem::path record = records_of(hosts) / "old-id";
  std::filesystem::create_directories(record);
  write_file_atomically(record / "process", "4711 1234 another-boot 2025-01-01T00:00:00Z\n");
  write_file_atomically(record / "out", "recorded output\n");
  write_file_atomically(record / "err", "");
  write_file_atomically(record / "exit", "0\n");
  project.folder.write("r.lua", R"lua(
local web = require 'ssh'.host 'web1'
output { said = step('it', function() return web:run { './first' }.text .. ', ' .. web:run { './second' }.text end) }
)lua");
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.out == "said: one, recorded output\n");
  CHECK_FALSE(host_records_contain(hosts, "recorded output"));
}

TEST_CASE("An idempotent command waits for its interrupted predecessor", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  const HostProject project(hosts, R"lua(
step('migrate', function()
  web:sh { 'echo in >>ledger; echo printed; touch begun; until [ -e go ]; do sleep 0.05; done; echo out >>ledger',
    idempotent = true }
end)
)lua");
  kill_when_begun(project);
  const int resumed =
      start_runbook({"resume", "@last"}, project.folder.path(), hosts.environment());
  CHECK(eventually([&] {
    return run_program({"grep", "-rq", "waiting for process", ".runbook/runs"},
                       project.folder.path())
               .exit == 0;
  }));
  write_file_atomically(hosts.home() / "go", "");
  CHECK(wait_for(resumed) == 0);
  CHECK(read_file(hosts.home() / "ledger") == "in\nout\nin\nout\n");
  CHECK_FALSE(host_records_contain(hosts, "^printed"));
}

TEST_CASE("A command's output is logged while it runs, and its daemon does not hold the call",
          "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  const HostProject project(hosts, R"lua(
output { said = step('it', function()
  return web:sh [[
    echo early
    until [ -e go ]; do sleep 0.05; done
    (while [ -e go ]; do sleep 0.05; done) &
    echo late
  ]].text
end) }
)lua");
  const int pid = start_runbook({"run", "r.lua"}, project.folder.path(), hosts.environment());
  CHECK(eventually([&] {
    return project.type({"logs", "@last"}).out.find("early") != std::string::npos;
  }));
  write_file_atomically(hosts.home() / "go", "");
  CHECK(wait_for(pid) == 0);
  CHECK_THAT(project.folder.read("background.out"), ContainsSubstring("said: early\nlate\n"));
}
