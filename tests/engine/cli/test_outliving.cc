// Commands that outlive their engine: what they still write, which signals they get, and what the
// next session finds.

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include "engine/io/process/process_table.h"
#include "tests/engine/cli/killing.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

bool has(const Folder& folder, const std::string& file, const std::string& text) {
  return eventually([&] {
    return std::filesystem::exists(folder.path() / file) &&
           folder.read(file).find(text) != std::string::npos;
  });
}

bool is_running(int pid) {
  const auto entry = find_process(pid);
  return entry && entry->is_alive();
}

}  // namespace

TEST_CASE("A tool of a killed engine cleans up, and its last words are in the log", "[cli]") {
  const bool reaper_too = GENERATE(false, true);
  const Folder folder;
  // bash forgets a signal that comes while it reads the output of a command.
  folder.write("tool.sh",
               "grep -qs saved ledger && exit\n"
               "trap 'echo stopping with $WORD; echo \"state saved\" >> ledger; exit 1' INT\n"
               "beats=$(seq 3000)\n"
               "echo \"server made\" >> ledger; for beat in $beats; do sleep 0.01; done\n");
  folder.write("a.lua",
               "local p = recipe { params = { word = param.secret { env = 'WORD' } } }\n"
               "step('a', function()\n"
               "  require('process').run { 'bash', 'tool.sh', idempotent = true,\n"
               "    env = { WORD = p.word }, creates = 'ledger' }\n"
               "end)\n");
  const Environment secret{{"WORD", "hunter2hunter2"}};
  const int engine = start_runbook({"run", "a.lua"}, folder.path(), secret);
  REQUIRE(has(folder, "ledger", "server made"));
  REQUIRE(reaper_of(folder) != 0);
  kill_engine(folder, engine, reaper_too);
  const Ran resumed = run_runbook({"resume", "@last"}, folder.path(), secret);
  CHECK(folder.read("ledger") == "server made\nstate saved\n");
  const Ran logs = run_runbook({"logs", "@last", "a", "--attempt", "1"}, folder.path());
  INFO(resumed.err << logs.err);
  CHECK(logs.out.find("stopping with [secret word]") != std::string::npos);
}

TEST_CASE("A resume waits for a command whose engine and reaper were killed", "[cli]") {
  const Folder folder;
  folder.write(
      "pay.lua",
      "step('pay', function()\n"
      "  require('process').run { 'sh', '-c', 'echo $$ > begun; trap \"\" INT TERM; "
      "until grep -q \"waiting: stopping\" background.out || [ ! -e begun ]; do sleep 0.02; done; "
      "echo paid >> ledger' }\n"
      "end)\n");
  const int engine = start_runbook({"run", "pay.lua"}, folder.path());
  REQUIRE(has(folder, "begun", "\n"));
  kill_engine(folder, engine, true);
  CHECK(wait_for(start_runbook({"resume", "@last", "--no-input"}, folder.path())) == 11);
  const std::string output = folder.read("background.out");
  CHECK(output.find("waiting: stopping processes of the previous session: pids " +
                    folder.read("begun").substr(0, folder.read("begun").size() - 1)) !=
        std::string::npos);
  CHECK(folder.read("ledger") == "paid\n");  // whoever decides now can see it
}

TEST_CASE("A command that left its session and environment is ended before a resume acts",
          "[cli]") {
  const Folder folder;
  folder.write("pay.lua",
               "step('pay', function()\n"
               "  require('process').run { 'env', '-i', 'PATH=/usr/bin:/bin', 'setsid', '--wait', "
               "'sh', '-c', 'echo $$ > begun; sleep 300' }\n"
               "end)\n");
  const int engine = start_runbook({"run", "pay.lua"}, folder.path());
  REQUIRE(has(folder, "begun", "\n"));
  const int command = std::stoi(folder.read("begun"));
  kill_engine(folder, engine, false);
  CHECK(run_runbook({"resume", "@last", "--no-input"}, folder.path()).exit == 11);
  CHECK_FALSE(is_running(command));
}

TEST_CASE("A daemon that a finished command left runs on when the call is repeated, a job does not",
          "[cli]") {
  const Folder folder;
  folder.write("agent.lua",
               "local process = require 'process'\n"
               "step('agent', function()\n"
               "  process.sh { [[setsid sh -c 'sleep 300 | cat' > /dev/null 2>&1 &\n"
               "    echo $! >> daemons\n"
               "    sleep 300 & echo $! >> jobs]], idempotent = true }\n"
               "  process.run { 'test', '-e', 'ready', reads = true }\n"
               "end)\n");
  CHECK(run_runbook({"run", "agent.lua"}, folder.path()).exit == 1);
  const int daemon = std::stoi(folder.read("daemons"));
  const int job = std::stoi(folder.read("jobs"));
  CHECK(is_running(daemon));
  CHECK(is_running(job));
  folder.write("ready", "");
  CHECK(run_runbook({"resume", "@last"}, folder.path()).exit == 0);
  CHECK(is_running(daemon));
  CHECK_FALSE(is_running(job));
  const std::string daemons = folder.read("daemons");
  const std::string jobs = folder.read("jobs");
  kill(-daemon, SIGKILL);
  kill(-std::stoi(daemons.substr(daemons.find('\n'))), SIGKILL);
  kill(std::stoi(jobs.substr(jobs.find('\n'))), SIGKILL);
}

TEST_CASE("What a command that was cut off left is ended before it is repeated", "[cli]") {
  const Folder folder;
  folder.write("agent.lua",
               "step('agent', { retry = { attempts = 2, initial = '1ms' } }, function()\n"
               "  require('process').sh { [[setsid sleep 300 > /dev/null 2>&1 & echo $! >> pids\n"
               "    test -e begun || { touch begun; sleep 300; }]], idempotent = true, timeout = "
               "'1s' }\n"
               "end)\n");
  CHECK(run_runbook({"run", "agent.lua"}, folder.path()).exit == 0);
  const std::string pids = folder.read("pids");
  CHECK_FALSE(is_running(std::stoi(pids)));
  const int second = std::stoi(pids.substr(pids.find('\n')));
  CHECK(is_running(second));
  kill(second, SIGKILL);
}

TEST_CASE("The card of a command that was cut off names what ended with it", "[cli]") {
  const Folder folder;
  folder.write(
      "switch.lua",
      "step('switch', function()\n"
      "  require('process').sh [[setsid env --default-signal=INT sleep 300 > /dev/null 2>&1 "
      "&\n    until grep -qx sleep /proc/$!/comm; do :; done; echo $! > begun; sleep 300]]\n"
      "end)\n");
  const int engine = start_runbook({"run", "switch.lua"}, folder.path());
  REQUIRE(has(folder, "begun", "\n"));
  const int server = std::stoi(folder.read("begun"));
  kill_engine(folder, engine, false);
  const Ran resumed = run_runbook({"resume", "@last", "--no-input"}, folder.path());
  INFO(resumed.err);
  CHECK(resumed.exit == 11);
  CHECK_FALSE(is_running(server));
  const std::size_t told = resumed.err.find("stopped with its session: pids ");
  REQUIRE(told != std::string::npos);
  CHECK(resumed.err.find(std::to_string(server) + " (sleep)", told) != std::string::npos);
}

TEST_CASE("A resume that is typed in what the command left running does not end itself", "[cli]") {
  const Folder folder;
  folder.write(
      "agent.lua",
      "step('terminal', function()\n"
      "  require('process').sh { [[if test -e ready; then exit 0; fi\n"
      "    setsid sh -c 'until test -e ready; do sleep 0.1; done\n"
      "    \"$0\" resume @last > said 2>&1; echo $? > exit' \"$RUNBOOK\" > /dev/null 2>&1 &\n"
      "    exit 1]], idempotent = true, env = { RUNBOOK = env 'RUNBOOK' } }\n"
      "end)\n");
  CHECK(run_runbook({"run", "agent.lua"}, folder.path(), {{"RUNBOOK", RUNBOOK_BINARY}}).exit == 1);
  folder.write("ready", "");
  REQUIRE(has(folder, "exit", "\n"));
  INFO(folder.read("said"));
  CHECK(folder.read("exit") == "0\n");
}

// The killed ones leave commands, which nobody may run beside.
TEST_CASE("Of fourteen starts at once, four of them killed, one at a time is at work", "[cli]") {
  const std::string lock = GENERATE("", "recipe { lock = 'the one' }\n");
  const Folder folder;
  folder.write("work.lua", lock +
                               "step('work', function()\n"
                               "  require('process').run { 'sh', '-c', 'for beat in 1 2 3 4 5; do "
                               "echo $$ >> ledger; sleep 0.02; done', idempotent = true }\n"
                               "end)\n");
  std::vector<int> engines(14);
  for (int& engine : engines) {
    engine = start_runbook({"run", "work.lua"}, folder.path());
  }
  CHECK(has(folder, "ledger", "\n"));
  for (std::size_t i = 0; i < engines.size(); ++i) {
    if (i % 4 == 0) {
      kill(engines[i], SIGKILL);
    }
    const int exit = wait_for(engines[i]);
    CHECK((exit == 0 || exit == 12 || exit == 20 || (i % 4 == 0 && exit == 128 + SIGKILL)));
  }
  REQUIRE(eventually([&] { return reaper_of(folder) == 0; }));
  std::istringstream ledger(folder.read("ledger"));
  std::vector<std::string> turns;
  for (std::string pid; std::getline(ledger, pid);) {
    if (turns.empty() || turns.back() != pid) {
      CHECK(std::ranges::find(turns, pid) == turns.end());
      turns.push_back(pid);
    }
  }
}

// perl stands for ping, sudo and other set-uid programs. A user of its own, in a /proc that shows
// it no process of others.
TEST_CASE("A set-uid command is ended before a resume acts, where /proc hides it", "[cli]") {
  const Folder folder;
  folder.write(
      "beat.lua",
      "step('work', function()\n"
      "  require('process').run { './beat', '-e', 'for (1..(-s \"beats\" ? 10 : 1200)) { open F, "
      "\">>\", \"beats\"; "
      "syswrite F, \"$$\\n\"; close F; select undef, undef, undef, .1 }', idempotent = true }\n"
      "end)\n");
  folder.write("as-user.sh",
               "\"$0\" run beat.lua --output quiet & while [ ! -s beats ]; do sleep 0.05; done\n"
               "kill -9 $!; \"$0\" resume --output quiet; uniq beats | wc -l > count\n");
  folder.write(
      "as-root.sh",
      "set -e; install -o 65533 -m 4755 \"$(command -v perl)\" beat\n"
      "cp \"$0\" runbook; PATH=/usr/bin:/bin\n"  // the user may be unable to read the build tree
      "mkdir .runbook; chown -R 65534 .runbook; chmod 777 .; touch beats; chmod 666 beats\n"
      "unshare --pid --fork --mount-proc sh -c '\n"
      "  mount -o remount,hidepid=2 /proc\n"
      "  setpriv --reuid 65534 --regid 65534 --clear-groups sh -c \". ./as-user.sh\" \"$0\"' "
      "./runbook\n");
  if (geteuid() != 0) {
    WARN("SKIPPED: creating a set-user-ID program needs root");
    return;
  }
  const Ran ran = run_program({"/bin/sh", "-c", ". ./as-root.sh", RUNBOOK_BINARY}, folder.path());
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(folder.read("count") == "2\n");
}
