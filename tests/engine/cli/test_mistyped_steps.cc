// A mistyped step name in --until, --approve, --answer or skip is rejected before the run acts.

#include <filesystem>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

namespace {

/// Writes r.lua: `steps`, followed by a step that creates the file "dropped".
void write_dangerous_recipe(const Folder& folder, const std::string& steps) {
  folder.write("r.lua", "local function nothing() end\n" + steps +
                            "\nstep('drop it', function() require('fs').write('dropped', '') end)");
}

bool was_dropped(const Folder& folder) {
  return std::filesystem::exists(folder.path() / "dropped");
}

struct UntilCase {
  const char* steps;
  const char* until;
  const char* message = "";
};

}  // namespace

TEST_CASE("The option --until rejects a step that the recipe cannot create, and starts no run",
          "[cli]") {
  for (const UntilCase& one : std::initializer_list<UntilCase>{
           {"step('check', nothing)", "chek", "did you mean check?"},
           {"step('check', nothing)", "verify", "r.lua has no step \"verify\""},
           {"step('check', nothing)", "check/", "has no step"},
           {"group('web', function() step('stop', nothing) end)", "stop", "did you mean web/stop?"},
           {"group('web', function() step('stop', nothing) end)", "web/sotp", "mean web/stop?"},
           {"for i = 1, 2 do step('deploy ' .. i, nothing) end", "deplyo 1", "has no step"},
           {"step(env('A', 'a'), nothing) group('web', function() step('stop', nothing) end)",
            "stop", "did you mean web/stop?"},
           {"step(env('A', 'a'), nothing) step('check it', nothing)", "check", "mean 'check it'?"},
           {"step(('wave %d (eu)'):format(2), nothing)", "wave 2 (eu)", "cannot be verified"},
           {"require('back' .. 'up')()", "dump", "cannot be verified"},
           {"each('mail', { 'alice' }, nothing)", "mail/alcie", "did you mean mail/alice?"},
           {"local function task(n) step(n, nothing) end task 'check'", "chek", "mean check?"}}) {
    const Folder folder;
    write_dangerous_recipe(folder, one.steps);
    const Ran ran = run_runbook({"run", "r.lua", "--until", one.until}, folder.path());
    INFO(one.until << ": " << ran.err);
    CHECK(ran.exit == 2);
    CHECK_THAT(ran.err,
               ContainsSubstring(one.message) && ContainsSubstring("--allow-unknown-step"));
    CHECK_FALSE(was_dropped(folder));
    CHECK(run_runbook({"status"}, folder.path()).exit != 0);
  }
}

TEST_CASE("The option --until accepts the steps of loops and libraries", "[cli]") {
  for (const UntilCase& one : std::initializer_list<UntilCase>{
           {"pcall(step, 'check', nothing)", "check"},
           {"each('hosts', { 'web1', 'web2' }, function() step('stop', nothing) end)",
            "hosts/web2/stop"},
           {"parallel('both', { left = function() step('in', nothing) end })", "both/left/in"},
           {"local run = step; run('check', nothing)", "check"},
           {"group('db', require 'backup')", "db/dump"}}) {
    const Folder folder;
    write_dangerous_recipe(folder, one.steps);
    std::filesystem::create_directory(folder.path() / "lib");
    folder.write("lib/backup.lua", "return function() step('dump', function() end) end");
    const Ran ran = run_runbook({"run", "r.lua", "--until", one.until}, folder.path());
    INFO(one.until << ": " << ran.err);
    CHECK(ran.exit == 0);
    CHECK_THAT(ran.err, ContainsSubstring("stopped after") && ContainsSubstring(one.message));
    CHECK_FALSE(was_dropped(folder));
  }
}

TEST_CASE("The option --until learns from the last run that a step is inside a group", "[cli]") {
  const Folder folder;
  write_dangerous_recipe(folder, "local function f() step('dump', nothing) end group('db', f)");
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path()).exit == 0);
  const Ran ran = run_runbook({"run", "r.lua", "--until", "dump"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK_THAT(ran.err, ContainsSubstring("did you mean db/dump?"));
}

TEST_CASE("The option --until stops after a loop that did not have the named item", "[cli]") {
  const Folder folder;
  write_dangerous_recipe(folder, "each('hosts', { 'web1' }, nothing)");
  const Ran ran =
      run_runbook({"run", "r.lua", "--until", "hosts/web7", "--allow-unknown-step"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK_THAT(ran.err, ContainsSubstring("no such step, so it stopped after hosts"));
  CHECK_FALSE(was_dropped(folder));
  CHECK(run_runbook({"resume"}, folder.path()).exit == 0);
  CHECK(was_dropped(folder));
}

TEST_CASE("resume and skip reject a typo of a step unless it is allowed", "[cli]") {
  const Folder folder;
  write_dangerous_recipe(folder, "gate 'go live' ask('where', { region = param.string {} })");
  REQUIRE(run_runbook({"run", "r.lua", "--approve", "of another recipe"}, folder.path()).exit ==
          10);
  for (const std::vector<std::string>& command : std::vector<std::vector<std::string>>{
           {"resume", "--until", "go lvie"},
           {"resume", "--approve", "go lvie"},
           {"resume", "--answer", "wehre.region=eu"},
           {"skip", "@last", "drop ti", "--reason", "keep the data"}}) {
    const Ran rejected = run_runbook(command, folder.path());
    INFO(command[1] << ": " << rejected.err);
    CHECK(rejected.exit == 2);
    CHECK_THAT(rejected.err, ContainsSubstring("did you mean"));
    std::vector<std::string> allowed = command;
    allowed.emplace_back("--allow-unknown-step");
    CHECK(run_runbook(allowed, folder.path()).exit == (command[0] == "skip" ? 0 : 10));
  }
  CHECK(run_runbook({"skip", "@last", "drop it", "--reason", "keep"}, folder.path()).exit == 0);
  const std::vector<std::string> answers = {"resume", "--approve", "go live", "--answer",
                                            "where.region=eu"};
  CHECK(run_runbook(answers, folder.path()).exit == 12);  // the mistyped skip has matched nothing
  CHECK(run_runbook({"resume", "--removed", "drop ti", "--until", "/"}, folder.path()).exit == 0);
  CHECK_FALSE(was_dropped(folder));
}
