// Starts of the real program beside others: at the same moment, after a crash, every night.

#include <sys/wait.h>

#include <csignal>
#include <filesystem>
#include <sstream>

#include "engine/store/store.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

namespace runbook {
namespace {

using namespace test;

std::vector<std::string> lines_of(const Folder& folder, const std::string& file) {
  std::istringstream text(folder.read(file));
  std::vector<std::string> lines;
  for (std::string line; std::getline(text, line);) {
    lines.push_back(line);
  }
  return lines;
}

std::vector<RunRow> runs_of(const Folder& folder) {
  return open_store(folder.path() / ".runbook", OpenMode::read_only)->list_runs();
}

/// Nothing of a start that was refused: as many folders as runs.
std::size_t run_folders(const Folder& folder) {
  const std::filesystem::directory_iterator folders(folder.path() / ".runbook/runs");
  return static_cast<std::size_t>(std::distance(begin(folders), end(folders)));
}

std::vector<int> start_together(std::size_t count, const std::vector<std::string>& arguments,
                                const Folder& folder) {
  std::vector<int> pids;
  for (std::size_t i = 0; i < count; ++i) {
    pids.push_back(start_runbook(arguments, folder.path()));
  }
  return pids;
}

/// Whether nobody was in while another one was.
bool took_turns(const std::vector<std::string>& ledger) {
  for (std::size_t i = 0; i + 1 < ledger.size(); i += 2) {
    const std::string run = ledger[i].substr(0, ledger[i].find(' '));
    if (ledger[i] != run + " in" || ledger[i + 1] != run + " out") {
      return false;
    }
  }
  return ledger.size() % 2 == 0;
}

void check_starts_of(const std::string& lock) {
  constexpr int kRounds = 3;
  constexpr std::size_t kStarts = 14;
  const Folder folder;
  folder.write("guarded.lua",
               "local process = require 'process'\nrecipe { lock = " + lock + R"lua( }
step('work', function()
  process.run { 'sh', '-c', 'echo "$RUNBOOK_RUN_ID in" >> ledger; sleep 0.1; echo "$RUNBOOK_RUN_ID out" >> ledger' }
end)
)lua");
  std::size_t done = 0;
  for (int round = 0; round < kRounds; ++round) {
    for (const int pid : start_together(kStarts, {"run", "guarded.lua", "--fresh"}, folder)) {
      const int exit = wait_for(pid);
      CHECK((exit == 0 || exit == 12 || exit == 20));
      done += exit == 0 ? 1 : 0;
    }
  }
  const std::vector<std::string> ledger = lines_of(folder, "ledger");
  CHECK(took_turns(ledger));
  CHECK(ledger.size() == 2 * done);
  CHECK(done >= kRounds);
  CHECK(runs_of(folder).size() == done);
  CHECK(run_folders(folder) == done);
}

TEST_CASE("Of fourteen starts at the same moment one at a time has the lock", "[cli][starts]") {
  check_starts_of("'the one'");
}

TEST_CASE("It is the same where the lock is a function", "[cli][starts]") {
  check_starts_of("function() return 'the one' end");
}

/// Its step says that it is at work, and ends when the file "go" is there.
std::string patient(const std::string& lock = "nil") {
  return "local process = require 'process'\nlocal p = recipe { lock = " + lock + R"lua(,
  params = { day = param.string { default = 'monday' } } }
step('pay', function()
  process.run { 'sh', '-c', 'echo "$0" >> ledger; until [ -e go ]; do sleep 0.02; done; [ ! -e broken ]',
    p.day, idempotent = true }
end)
)lua";
}

TEST_CASE("A recipe that is started twice at the same moment runs once", "[cli][starts]") {
  const Folder folder;
  folder.write("pay.lua", patient());
  std::vector<int> pids = start_together(6, {"run", "pay.lua"}, folder);
  std::vector<int> exits;
  REQUIRE(eventually([&] {
    std::erase_if(pids, [&](int pid) {
      int status = 0;
      const bool ended = waitpid(pid, &status, WNOHANG) == pid;
      if (ended) {
        exits.push_back(WEXITSTATUS(status));
      }
      return ended;
    });
    return pids.size() == 1;
  }));
  for (const int exit : exits) {
    CHECK((exit == 12 || exit == 20));
  }
  folder.write("go", "");
  CHECK(wait_for(pids.front()) == 0);
  CHECK(lines_of(folder, "ledger").size() == 1);
  CHECK(runs_of(folder).size() == 1);
  CHECK(run_folders(folder) == 1);
}

/// As after a power cut: the run's step has begun, and nothing has ended.
void crash(const Folder& folder, const std::vector<std::string>& arguments) {
  const std::size_t before = lines_of(folder, "ledger").size();
  const int pid = start_runbook(arguments, folder.path());
  REQUIRE(eventually([&] { return lines_of(folder, "ledger").size() > before; }));
  // A read in `setup` does not wait for the journal.
  REQUIRE(eventually([&] { return !runs_of(folder).empty(); }));
  CHECK(kill(pid, SIGKILL) == 0);
  CHECK(wait_for(pid) == 128 + SIGKILL);
  folder.write("go", "");
}

TEST_CASE("A run that was to be cancelled on failure and crashed is cancelled by the next start",
          "[cli][starts]") {
  const Folder folder;
  folder.write("nightly.lua", patient("'nightly'"));
  const std::vector<std::string> nightly = {"run", "nightly.lua", "--fresh", "--cancel-on-failure"};
  crash(folder, nightly);
  const std::string crashed = runs_of(folder).front().id;
  const Ran next = run_runbook(nightly, folder.path());
  INFO(next.err);
  CHECK(next.exit == 0);
  CHECK_THAT(next.err, ContainsSubstring("Cancelling run " + crashed + " of nightly.lua"));
  const std::vector<RunRow> runs = runs_of(folder);
  REQUIRE(runs.size() == 2);
  CHECK(runs[0].exit == 0);
  CHECK(runs[1].id == crashed);
  CHECK(lines_of(folder, "ledger").size() == 2);
}

TEST_CASE("run --continue starts a run, and goes on with one that is unfinished", "[cli][starts]") {
  const Folder folder;
  folder.write("pay.lua", patient());
  crash(folder, {"run", "pay.lua", "--continue"});
  const Ran next = run_runbook({"run", "pay.lua", "--continue"}, folder.path());
  INFO(next.err);
  CHECK(next.exit == 0);
  CHECK(runs_of(folder).size() == 1);
  CHECK(run_runbook({"run", "pay.lua", "--continue"}, folder.path()).exit == 0);
  CHECK(runs_of(folder).size() == 2);
  CHECK(run_runbook({"run", "pay.lua", "--continue", "--fresh"}, folder.path()).exit == 2);
}

TEST_CASE("run --continue finishes yesterday's run with its own parameters before today's begins",
          "[cli][starts]") {
  const Folder folder;
  folder.write("pay.lua", patient());
  crash(folder, {"run", "pay.lua", "--continue", "-p", "day=monday"});
  const Ran next =
      run_runbook({"run", "pay.lua", "--continue", "-p", "day=tuesday"}, folder.path());
  INFO(next.err);
  CHECK(next.exit == 0);
  CHECK(lines_of(folder, "ledger") == std::vector<std::string>{"monday", "monday", "tuesday"});
  CHECK(runs_of(folder).size() == 2);
}

TEST_CASE("run --continue cancels yesterday's run if it fails again", "[cli][starts]") {
  const Folder folder;
  folder.write("go", "");
  folder.write("broken", "");
  folder.write("pay.lua", patient());
  CHECK(run_runbook({"run", "pay.lua", "-p", "day=monday"}, folder.path()).exit == 1);
  const Ran next =
      run_runbook({"run", "pay.lua", "--continue", "-p", "day=tuesday"}, folder.path());
  INFO(next.err);
  CHECK(next.exit == 1);
  CHECK_THAT(next.err, ContainsSubstring("of pay.lua: it failed again"));
  CHECK(lines_of(folder, "ledger") == std::vector<std::string>{"monday", "monday", "tuesday"});
}

TEST_CASE("No start cancels a run with an unknown outcome, or one that waits for a person",
          "[cli][starts]") {
  const Folder folder;
  folder.write("once.lua",
               "require('process')\n"
               "step('pay', function()\n"
               "  require('process').run { 'sh', '-c', 'echo paid >> ledger; sleep 30' }\n"
               "end)\n");
  crash(folder, {"run", "once.lua", "--cancel-on-failure"});
  const Ran unknown = run_runbook({"run", "once.lua", "--cancel-on-failure"}, folder.path());
  INFO(unknown.err);
  CHECK(unknown.exit == 11);
  CHECK(lines_of(folder, "ledger").size() == 1);

  folder.write("gated.lua", "step('first', function() end)\ngate 'go live'\n");
  CHECK(run_runbook({"run", "gated.lua", "--cancel-on-failure"}, folder.path()).exit == 10);
  const Ran waiting = run_runbook({"run", "gated.lua", "--cancel-on-failure"}, folder.path());
  INFO(waiting.err);
  CHECK(waiting.exit == 10);
  CHECK(runs_of(folder).size() == 2);
}

TEST_CASE("A lock is the same however an address in it is spelled", "[cli][starts]") {
  const Folder folder;
  folder.write("pay.lua", patient("function(p) return p.day end"));
  const int pid = start_runbook(
      {"run", "pay.lua", "-p", "day=0x00000000000000000000000000000000deadbeef"}, folder.path());
  REQUIRE(eventually([&] { return lines_of(folder, "ledger").size() == 1; }));
  CHECK(run_runbook(
            {"run", "pay.lua", "--fresh", "-p", "day=0x00000000000000000000000000000000DeaDBeef"},
            folder.path())
            .exit == 20);
  folder.write("go", "");
  CHECK(wait_for(pid) == 0);
}

TEST_CASE("A run that never had its turn is cancelled while another one has the lock",
          "[cli][starts]") {
  const Folder folder;
  folder.write("nightly.lua", R"lua(
local process = require 'process'
recipe { lock = 'nightly' }
setup(function()
  process.run { 'sh', '-c', 'echo in >> ledger; until [ -e go ]; do sleep 0.02; done', reads = true }
end)
finally(function() process.run { 'sh', '-c', 'echo torn down >> ledger' } end)
step('pay', function() fail 'not yet' end)
)lua");
  crash(folder, {"run", "nightly.lua"});
  const std::string crashed = runs_of(folder).front().id;
  CHECK(run_runbook({"run", "nightly.lua"}, folder.path()).exit == 1);
  const Ran refused = run_runbook({"run", "nightly.lua"}, folder.path());
  CHECK(refused.exit == 12);
  CHECK_THAT(refused.err, ContainsSubstring("\n  Continue it.\n    runbook resume ") &&
                              ContainsSubstring("\n  Or cancel it.\n    runbook cancel "));
  const Ran cancelled = run_runbook({"cancel", crashed}, folder.path());
  INFO(cancelled.err);
  CHECK(cancelled.exit == 0);
  CHECK(lines_of(folder, "ledger") == std::vector<std::string>{"in", "in"});
}

TEST_CASE("A recipe outside the project folder is known again", "[cli][starts]") {
  const Folder folder;
  folder.write("project/.runbook/.gitignore", "*\n");
  folder.write("recipes/pay.lua",
               "step('pay', function() require('process').sh ':' end)\n"
               "step('check', function() fail 'not yet' end)\n");
  const std::filesystem::path project = folder.path() / "project";
  const std::vector<std::string> start = {"run", "../recipes/pay.lua", "--state", ".runbook"};
  CHECK(run_runbook(start, project).exit == 1);
  const Ran second = run_runbook(start, project);
  INFO(second.err);
  CHECK(second.exit == 12);
  CHECK_THAT(second.err, ContainsSubstring("RB0106"));
  CHECK(run_runbook({"resume"}, project).exit == 1);
  CHECK(run_runbook({"show", "../recipes/pay.lua"}, project).exit == 0);
}

/// Two projects with recipes of the same name, and one state folder for both.
struct Sharing {
  Sharing() {
    for (const char* project : {"a", "b"}) {
      folder.write(std::string(project) + "/clean.lua",
                   "step('clean', function()\n"
                   "  require('process').run { 'sh', '-c', 'echo of " +
                       std::string(project) +
                       " >> cleaned' }\nend)\n"
                       "finally(function() require('process').run { 'touch', 'left' } end)\n"
                       "step('look', function()\n"
                       "  require('process').run { 'test', '-e', 'ready', reads = true }\nend)\n");
    }
  }
  Ran type(const std::string& project, const std::vector<std::string>& arguments) const {
    return run_runbook(arguments, folder.path() / project,
                       {{"RUNBOOK_STATE", (folder.path() / "state").string()}});
  }
  Folder folder;
};

TEST_CASE("In a shared state folder a recipe is the same from wherever it is started",
          "[cli][starts]") {
  const Sharing shared;
  CHECK(shared.type("a", {"run", "clean.lua"}).exit == 1);
  const Ran second = shared.type("b", {"run", "../a/clean.lua"});
  INFO(second.err);
  CHECK(second.exit == 12);
  CHECK(shared.type("b", {"run", "../a/clean.lua", "--continue"}).exit == 1);
  CHECK(shared.folder.read("a/cleaned") == "of a\n");
  CHECK(shared.folder.read("b/cleaned").empty());
}

TEST_CASE("In a shared state folder a run goes on in its own project", "[cli][starts]") {
  const Sharing shared;
  CHECK(shared.type("a", {"run", "clean.lua"}).exit == 1);
  const std::string ending = GENERATE("resume", "cancel");
  shared.folder.write("a/ready", "");
  const Ran ended = shared.type("b", {ending, "@last"});
  INFO(ended.err);
  CHECK(ended.exit == 0);
  CHECK(std::filesystem::exists(shared.folder.path() / "a/left"));
  CHECK_FALSE(std::filesystem::exists(shared.folder.path() / "b/left"));
}

TEST_CASE("In a shared state folder a recipe of the same name is another one", "[cli][starts]") {
  const Sharing shared;
  CHECK(shared.type("a", {"run", "clean.lua"}).exit == 1);
  CHECK(shared.type("b", {"resume", "clean.lua"}).exit == 2);
  CHECK(shared.type("b", {"run", "clean.lua", "--continue"}).exit == 1);
  CHECK(shared.folder.read("a/cleaned") == "of a\n");
  CHECK(shared.folder.read("b/cleaned") == "of b\n");
  const auto id = [&](const char* project) {
    const std::string page = shared.type(project, {"status", "clean.lua"}).out;
    return page.substr(0, page.find("failed"));
  };
  const std::string first = id("a");
  CHECK(first != id("b"));
  std::filesystem::remove(shared.folder.path() / "a/clean.lua");
  CHECK(id("a") == first);
}

}  // namespace
}  // namespace runbook
