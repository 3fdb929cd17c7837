// cancel, undo, --fresh and unattended runs, when a killed run has left a call open.

#include <string>
#include <vector>

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

namespace runbook::test {
namespace {

/// A command that kills the engine and keeps working elsewhere until the file "finished" exists.
constexpr const char* kRemoteModule = R"lua(
local fs, process = require 'fs', require 'process'
local M = { probe = {} }
function M.migrate()
  process.run { 'sh', '-c', 'echo started >> ledger; kill -9 $PPID', as = 'remote.migrate' }
end
function M.probe.migrate()
  if fs.exists 'unreachable' then
    fail { 'no route to host', transient = true }
  elseif fs.exists 'finished' then
    return outcome.done()
  end
  return outcome.in_progress 'it is running'
end
return M
)lua";

constexpr const char* kMigration = R"lua(
local process, remote = require 'process', require 'remote'
local function note(text) process.run { 'sh', '-c', 'echo "$0" >> ledger', text } end
finally(function() note 'tidied' end)
step('prepare', { undo = function() note 'undone' end }, function() end)
step('migrate', remote.migrate)
)lua";

void kill_in_migration(const Folder& folder) {
  folder.write("lib/remote.lua", kRemoteModule);
  folder.write("r.lua", kMigration);
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path()).exit == 137);
}

TEST_CASE("cancel and undo wait while an open call is in progress", "[cli]") {
  const bool is_undo = GENERATE(false, true);
  const Folder folder;
  kill_in_migration(folder);
  const int pid = is_undo ? start_runbook({"undo", "@last", "--yes"}, folder.path())
                          : start_runbook({"cancel", "@last"}, folder.path());
  CHECK(eventually(
      [&] { return folder.read("background.out").find("it is running") != std::string::npos; }));
  CHECK(folder.read("ledger") == "started\n");
  folder.write("finished", "");
  CHECK(wait_for(pid) == 0);
  CHECK(folder.read("ledger") == (is_undo ? "started\nundone\ntidied\n" : "started\ntidied\n"));
  CHECK_THAT(folder.read("background.out"),
             ContainsSubstring(is_undo ? "are not undone" : "changes of: prepare, migrate"));
}

TEST_CASE("cancel names an open call whose probe fails, and ends the run", "[cli]") {
  const Folder folder;
  kill_in_migration(folder);
  folder.write("unreachable", "");
  const Ran cancelled = run_runbook({"cancel", "@last"}, folder.path());
  CHECK(cancelled.exit == 0);
  CHECK_THAT(cancelled.err, ContainsSubstring("no route to host") &&
                                ContainsSubstring("Check remote.migrate in migrate"));
  CHECK(folder.read("ledger") == "started\ntidied\n");
}

TEST_CASE("cancel --force names an open call without calling its probe", "[cli]") {
  const Folder folder;
  kill_in_migration(folder);
  const Ran cancelled = run_runbook({"cancel", "@last", "--force"}, folder.path());
  CHECK(cancelled.exit == 0);
  CHECK_THAT(cancelled.err, ContainsSubstring("Check remote.migrate in migrate") &&
                                !ContainsSubstring("it is running"));
}

TEST_CASE("The option --fresh names the open calls of the unfinished run", "[cli]") {
  const Folder folder;
  kill_in_migration(folder);
  folder.write("r.lua", "step('other', function() end)");
  const Ran fresh = run_runbook({"run", "r.lua", "--fresh"}, folder.path());
  CHECK(fresh.exit == 0);
  CHECK_THAT(fresh.err, ContainsSubstring("still be running: remote.migrate in migrate"));
}

void write_nightly(const Folder& folder, const std::string& options) {
  folder.write("r.lua", "step('mail', { " + options + R"lua( }, function()
  require('process').sh '[ -e killed ] || { touch killed; kill -9 $PPID; }'
end))lua");
}

TEST_CASE("an unknown outcome names its command and the option on_unknown", "[cli]") {
  const Folder folder;
  write_nightly(folder, "");
  REQUIRE(run_runbook({"run", "r.lua", "--cancel-on-failure"}, folder.path()).exit == 137);
  const Json open =
      Json::parse(run_runbook({"status", "--output", "json"}, folder.path()).out).at("open").at(0);
  CHECK_THAT(open.at("text").dump(), ContainsSubstring("touch killed"));
  CHECK_THAT(open.at("arguments").dump(), ContainsSubstring("touch killed"));
  for (const std::vector<std::string>& command :
       {std::vector<std::string>{"run", "r.lua", "--continue"}, {"resume"}}) {
    const Ran stopped = run_runbook(command, folder.path());
    CHECK(stopped.exit == 11);
    CHECK_THAT(stopped.err, ContainsSubstring("on_unknown"));
  }
}

TEST_CASE("with on_unknown, a killed nightly run does not block the next one", "[cli]") {
  const Folder folder;
  write_nightly(folder, "on_unknown = 'fail'");
  const std::vector<std::string> night = {"run", "r.lua", "--continue", "--cancel-on-failure"};
  REQUIRE(run_runbook(night, folder.path()).exit == 137);
  const Ran next = run_runbook(night, folder.path());
  INFO(next.err);
  CHECK(next.exit == 0);
  CHECK_THAT(run_runbook({"runs", "--failed"}, folder.path()).out, ContainsSubstring("cancelled"));
}

}  // namespace
}  // namespace runbook::test
