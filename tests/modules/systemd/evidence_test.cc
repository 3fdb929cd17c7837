// What systemd's answers prove: invocation ids, restart counters, and warnings of systemd-analyze.
#include <signal.h>

#include <filesystem>
#include <string>

#include "engine/base/fs/file.h"
#include "tests/modules/systemd/machine.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("An interrupted restart of a oneshot unit is settled by the journal", "[systemd]") {
  const bool has_journal = GENERATE(true, false);
  const Machine machine("here");
  const std::filesystem::path units = machine.folder() / ".config/systemd/user";
  std::filesystem::create_directories(units);
  write_file_atomically(units / "migrate.service",
                        "[Service]\nType=oneshot\nExecStart=/bin/true\n");
  machine.write("step('migrate', function() systemd.restart('migrate', place) end)\n");
  write_file_atomically(machine.bin() / "hold_after", "restart");
  const int pid = machine.start({"run", "r.lua"});
  CHECK(eventually([&] {
    return std::filesystem::exists(machine.bin() / "held") &&
           !std::filesystem::exists(machine.bin() / "units/migrate.service/group");
  }));
  kill(pid, SIGKILL);
  wait_for(pid);
  std::filesystem::remove(machine.bin() / "hold_after");
  if (!has_journal) {
    std::filesystem::remove(machine.bin() / "units/migrate.service/starts");
  }
  const Ran resumed = machine.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == (has_journal ? 0 : 11));
  CHECK(machine.asked("restart") == 1);
}

TEST_CASE("Automatic restarts from before a start do not fail a unit that runs", "[systemd]") {
  const Machine machine("here");
  machine.write(R"lua(
local function deploy(program) return systemd.unit('web', '[Service]\nRestart=always\nExecStart=' .. program, place) end
output(step('it', function()
  local is_running, problem = pcall(deploy, '/bin/false')
  return { broken = is_running or problem.message, repaired = deploy '/bin/sleep 600'.active }
end))
)lua");
  const Ran ran = machine.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.out == "broken: web.service is not running\nrepaired: true\n");
}

TEST_CASE("Deprecated settings and templates are valid, and verify = false skips the check",
          "[systemd]") {
  const Machine machine("here");
  machine.write(R"lua(
step('it', function()
  local deprecated = '[Service]\nExecStart=/bin/true\nMemoryLimit=1G\nCPUShares=100\nKillMode=none\n'
  systemd.unit('old', deprecated, { user = true, start = false })
  assert(not pcall(systemd.unit, 'typo', deprecated .. 'Restart=sometimes\n', { user = true, start = false }))
  systemd.unit('worker@.service', unit '/srv/%i/run', place)
  systemd.unit('later', unit '/srv/later', { user = true, start = false, verify = false })
end)
)lua");
  const Ran ran = machine.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(run_program({"ls"}, machine.folder() / ".config/systemd/user").out ==
        "later.service\nold.service\nworker@.service\n");
}

TEST_CASE("A restart has the fingerprint that the previous release recorded", "[systemd]") {
  const auto [place, fingerprint] =
      GENERATE(table<std::string, std::string>({{"here", "918f1c46de8b4836d40d20eab51392fe"},
                                                {"there", "41fce3e3109d107bfaad67cd3a1f1577"}}));
  const Machine machine(place);
  machine.write("step('it', function() pcall(systemd.restart, 'web', place) end)\n");
  CHECK(machine.type({"run", "r.lua"}).exit == 0);
  CHECK(run_program({"grep", "-rq", fingerprint, ".runbook"}, machine.project()).exit == 0);
}
