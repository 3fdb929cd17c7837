// Consecutive calls share one ssh process, and must behave as if each had its own.
#include <signal.h>

#include <filesystem>
#include <string>

#include "engine/base/fs/file.h"
#include "tests/modules/ssh/project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

// server() returns the pid of the shell that serves the channel. A once command has no subshell of
// it among its ancestors.
constexpr const char* kFindServer = R"lua(
local FIND = 'pid=$$; until grep -qz ^serve$ /proc/$pid/cmdline; do pid=$(cut -d " " -f 4 /proc/$pid/stat); done; '
local function server() return web:run { 'sh', '-c', FIND .. 'echo $pid', timeout = '30s' }.text end
)lua";

void check_recipe_succeeds(const Hosts& hosts, const std::string& step) {
  const HostProject project(hosts, kFindServer + ("step('it', function()\n" + step + "\nend)\n"));
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
}

constexpr const char* kIndependentCalls = R"lua(
  local first = server()
  for _, reads in ipairs { true, false } do
    local function sh(script) return web:run { 'sh', '-c', script, reads = reads } end
    local partial = sh 'printf out; printf "e\\0r" >&2'
    assert(partial.stdout == 'out' and partial.stderr == 'e\0r')
    assert(sh 'printf "\\377"'.replaced)
    assert(sh 'cat'.stdout == '')
    assert(web:run { 'true', stdin = 'unread\ninput\n', reads = reads }.stdout == '')
    assert(sh 'head -c 300000 /dev/zero | tr "\\0" x'.stdout == ('x'):rep(300000))
    assert(sh 'head -c 1100000 /dev/zero | tr "\\0" x'.truncated == (not reads or nil))
    assert(sh 'for fd in 3 4 5 6; do [ ! -e /proc/$$/fd/$fd ] || echo $fd; done'.text == '')
  end
  assert(web:sh { '(sleep 0.1; echo late) &', reads = true }.text == 'late')
  web:sh 'cut -d " " -f 5 /proc/$$/stat >group; (for _ in {1..3000}; do echo noise; echo noise >&2; sleep 0.01; done) &'
  local quiet = web:run { 'sleep', '0.1', reads = true }
  assert(quiet.stdout == '' and quiet.stderr == '')
  web:sh 'kill -- -$(cat group)'
  assert(server() == first)
)lua";

constexpr const char* kDeadChannel = R"lua(
  local first = server()
  -- With env, this call has a separate ssh.
  web:sh('kill $PID; while [ -e /proc/$PID/fd/0 ]; do sleep 0.02; done; sleep 0.2', { env = { PID = first } })
  web:sh 'echo once >>ledger'
  assert(web:read 'ledger' == 'once\n' and server() ~= first)
)lua";

bool has_ended(const std::string& pid) {
  return !std::filesystem::exists("/proc/" + pid + "/fd/0");
}

void check_channels_end_with_the_session(const Hosts& hosts, int signal) {
  const HostProject project(hosts, std::string(kFindServer) + R"lua(
step('idle', function() web:write('idle', server() .. '\n') end)
output { said = step('busy', function()
  return ssh.host 'web2':sh 'echo x >>ledger; until [ -e go ]; do sleep 0.05; done; echo done'.text
end) }
)lua");
  const int pid = start_runbook({"run", "r.lua"}, project.folder.path(), hosts.environment());
  REQUIRE(eventually([&] { return std::filesystem::exists(hosts.home() / "ledger"); }));
  kill(pid, signal);
  CHECK(wait_for(pid) != 0);
  const std::string idle = std::to_string(std::stoi(read_file(hosts.home() / "idle")));
  CHECK(eventually([&] { return has_ended(idle); }));
  write_file_atomically(hosts.home() / "go", "");
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.out == "said: done\n");
  CHECK(read_file(hosts.home() / "ledger") == "x\n");
}

}  // namespace

TEST_CASE("Calls on a channel do not share input, output or a process group", "[ssh]") {
  check_recipe_succeeds(Hosts(Hosts::Kind::folders), kIndependentCalls);
}

TEST_CASE("Calls on a channel of a real ssh are independent", "[.ssh]") {
  check_recipe_succeeds(Hosts(Hosts::Kind::server), kIndependentCalls);
}

TEST_CASE("An idle channel that has died is replaced", "[ssh]") {
  check_recipe_succeeds(Hosts(Hosts::Kind::folders), kDeadChannel);
}

TEST_CASE("An idle channel of a real ssh that has died is replaced", "[.ssh]") {
  check_recipe_succeeds(Hosts(Hosts::Kind::server), kDeadChannel);
}

TEST_CASE("A change to .bashrc reaches the next command on the channel", "[.ssh]") {
  check_recipe_succeeds(Hosts(Hosts::Kind::server), R"lua(
  local first = server()
  web:write('.bashrc', 'export TOOL=installed\n')
  assert(web:run { 'printenv', 'TOOL' }.text == 'installed' and server() == first)
)lua");
}

TEST_CASE("Ctrl-C and kill -9 close the channels, and the command is found again", "[.ssh]") {
  check_channels_end_with_the_session(Hosts(Hosts::Kind::server), GENERATE(SIGINT, SIGKILL));
}

TEST_CASE("Idle channels to many hosts do not exhaust the descriptors", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
step('visit', function()
  for number = 1, 80 do ssh.run { 'true', host = 'web' .. number } end
  local open = require 'process'.sh { 'ls /proc/$PPID/fd | wc -l', reads = true }.text
  assert(tonumber(open) < 250, open)
end)
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  for (const char* host : {"web1", "web80"}) {
    CHECK(std::filesystem::is_empty(hosts.home(host) / ".local/state/runbook"));
  }
}
