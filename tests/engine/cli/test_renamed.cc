// A recipe is edited between two sessions: what a finished step did is not done again under another
// name, and recipes that only look alike are not stopped.

#include <algorithm>

#include "tests/support/advice.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

Ran run_in(const Folder& folder, const std::vector<std::string>& arguments) {
  Ran ran = run_runbook(arguments, folder.path());
  UNSCOPED_INFO(arguments.front() << ": " << ran.err);
  return ran;
}

const std::string kHead = R"lua(
local process = require 'process'
local function pay(who) process.run { 'sh', '-c', 'echo "$0" >> ledger', who } end
)lua";
const std::string kCheck = R"lua(
step('check', function() process.run { 'test', '-e', 'ready', reads = true } end)
)lua";

void write(const Folder& folder, const std::string& steps) {
  folder.write("pay.lua", kHead + steps + kCheck);
}

/// Runs `before` until its check fails, and resumes it as `after`.
Ran edited(const Folder& folder, const std::string& before, const std::string& after) {
  write(folder, before);
  CHECK(run_in(folder, {"run", "pay.lua"}).exit == 1);
  write(folder, after);
  folder.write("ready", "");
  return run_in(folder, {"resume"});
}

struct Edit {
  std::string name, before, after, renamed_from;
};

const std::string kAda = "step('pay ada', function() pay 'ada' end)";

}  // namespace

TEST_CASE("a finished step under another path does not do its work again", "[cli][renamed]") {
  const Edit edit = GENERATE(values<Edit>({
      {"into a group", kAda, "group('team', function() " + kAda + " end)",
       "group('team', function() step('pay ada', { renamed_from = 'pay ada' }, "
       "function() pay 'ada' end) end)"},
      {"out of a group", "group('team', function() " + kAda + " end)", kAda,
       "step('pay ada', { renamed_from = 'team/pay ada' }, function() pay 'ada' end)"},
      {"another name for the group", "group('team', function() " + kAda + " end)",
       "group('crew', function() " + kAda + " end)",
       "group('crew', { renamed_from = 'team' }, function() " + kAda + " end)"},
      {"another name for the each", "each('pay', { 'ada' }, pay)",
       "each('payments', { 'ada' }, pay)",
       "each('payments', { 'ada' }, { renamed_from = 'pay' }, pay)"},
      {"another key", "each('pay', { 'ada' }, pay)",
       "each('pay', { 'ada' }, { key = function() return 'first' end }, pay)",
       "each('pay', { 'ada' }, { key = function() return 'first' end, "
       "renamed_from = function(who) return who end }, pay)"},
      {"an each that is a loop now", "each('pay', { 'ada' }, function() pay 'ada' end)",
       "for _, who in ipairs { 'ada' } do step(who, function() pay 'ada' end) end",
       "for _, who in ipairs { 'ada' } do step(who, { renamed_from = 'pay/' .. who }, "
       "function() pay 'ada' end) end"},
      {"other names in a loop",
       "for _, who in ipairs { 'ada' } do step('pay ' .. who, function() pay(who) end) end",
       "for _, who in ipairs { 'ada' } do step('send to ' .. who, function() pay(who) end) end",
       "for _, who in ipairs { 'ada' } do step('send to ' .. who, { renamed_from = 'pay ' .. who "
       "}, "
       "function() pay(who) end) end"},
      {"another name and a comment", kAda,
       "step('pay ada lovelace', function() --[[ quickly ]] pay 'ada' end)",
       "step('pay ada lovelace', { renamed_from = 'pay ada' }, function() pay 'ada' end)"},
  }));
  INFO(edit.name);
  const Folder folder;
  const Ran stopped = edited(folder, edit.before, edit.after);
  CHECK(stopped.exit == 12);
  CHECK_THAT(stopped.err, ContainsSubstring("RB1208") && ContainsSubstring("--new") &&
                              ContainsSubstring("--same"));
  const int way = GENERATE(0, 1, 2);
  if (way == 0) {
    write(folder, edit.renamed_from);
    CHECK(run_in(folder, {"resume"}).exit == 0);
  } else {
    const std::string option = way == 1 ? "--same" : "--new";
    const std::string printed = "runbook resume 2>&1 | grep '^ *runbook resume .* " + option + "'";
    CHECK(type(folder.path(), printed + " | sh").exit == 0);
  }
  CHECK(folder.read("ledger") == (way == 2 ? "ada\nada\n" : "ada\n"));
}

TEST_CASE("renamed_from that names nothing does not turn the check off", "[cli][renamed]") {
  const Folder folder;
  const Ran stopped = edited(
      folder, kAda, "step('pay all', { renamed_from = 'pay adda' }, function() pay 'ada' end)");
  CHECK(stopped.exit == 12);
  CHECK_THAT(stopped.err, ContainsSubstring("does not request: \"pay ada\""));
  CHECK(folder.read("ledger") == "ada\n");
}

TEST_CASE("an edited recipe with equal calls goes on without a question", "[cli][renamed]") {
  const std::string tick = "function() process.run { 'sh', '-c', 'echo tick >> ledger' } end";
  const Edit edit = GENERATE_COPY(values<Edit>({
      {"a loop", "for i = 1, 2 do step('tick ' .. i, " + tick + ") end",
       "for i = 1, 4 do step('tick ' .. i, " + tick + ") end", "4"},
      {"an each", "each('tick', { 1, 2 }, { jobs = 2 }, " + tick + ")",
       "each('tick', { 0, 1, 2, 3 }, { jobs = 2 }, " + tick + ")", "4"},
      {"one function in two steps",
       "local function notify() step('notify', " + tick + ") end step('a', notify)",
       "local function notify() step('notify', " + tick +
           ") end step('a', notify) step('b', notify)",
       "2"},
      {"undo, on_fail and finally",
       "on_fail({ reverts = false }, " + tick + ") step('one', { undo = " + tick + " }, " + tick +
           ")",
       "finally(" + tick + ") step('one', { undo = " + tick + " }, " + tick + ") step('two', " +
           tick + ")",
       "4"},
  }));
  INFO(edit.name);
  const Folder folder;
  CHECK(edited(folder, edit.before, edit.after).exit == 0);
  const std::string ledger = folder.read("ledger");
  CHECK(std::to_string(std::count(ledger.begin(), ledger.end(), '\n')) == edit.renamed_from);
}

TEST_CASE("an inserted step with an equal call is not taken for a renamed one", "[cli][renamed]") {
  const std::string tick = "function() process.run { 'sh', '-c', 'echo tick >> ledger' } end";
  const Edit edit = GENERATE_COPY(values<Edit>({
      {"a step before the other", "step('one', " + tick + ")",
       "step('zero', " + tick + ")\nstep('one', " + tick + ")", "2"},
      {"a loop that begins earlier", "for i = 2, 3 do step('tick ' .. i, " + tick + ") end",
       "for i = 1, 3 do step('tick ' .. i, " + tick + ") end", "3"},
      {"a list that begins earlier", "for _, at in ipairs { 'b' } do step(at, " + tick + ") end",
       "for _, at in ipairs { 'a', 'b' } do step(at, " + tick + ") end", "2"},
  }));
  INFO(edit.name);
  const Folder folder;
  const Ran stopped = edited(folder, edit.before, edit.after);
  CHECK(stopped.exit == 11);
  CHECK_THAT(stopped.err, ContainsSubstring("RB1227  the recipe now has"));
  CHECK(type(folder.path(),
             "runbook resume 2>&1 | sed -n '/^ *runbook resume /s/ANSWER/reuse/gp' | sh")
            .exit == 0);
  const std::string ledger = folder.read("ledger");
  CHECK(std::to_string(std::count(ledger.begin(), ledger.end(), '\n')) == edit.renamed_from);
}

TEST_CASE("a step that gets an earlier name back does not do its work again", "[cli][renamed]") {
  const Folder folder;
  const std::string first = "each('pay', { 'ada' }, pay)";
  const std::string second = "each('payments', { 'ada' }, pay)";
  CHECK(edited(folder, first, second).exit == 12);
  std::filesystem::remove(folder.path() / "ready");
  CHECK(run_in(folder, {"resume", "--same", "payments"}).exit == 1);
  write(folder, first);
  folder.write("ready", "");
  CHECK(run_in(folder, {"resume"}).exit == 12);
  CHECK(run_in(folder, {"resume", "--same", "pay"}).exit == 0);
  CHECK(folder.read("ledger") == "ada\n");
}

TEST_CASE("a step that had not paid before its name was gone does not pay again",
          "[cli][renamed]") {
  const Folder folder;
  const std::string not_yet = "process.run { 'test', '-e', 'open', reads = true } pay 'ada'";
  write(folder, "step('pay', function() " + not_yet + " end)");
  CHECK(run_in(folder, {"run", "pay.lua"}).exit == 1);
  folder.write("open", "");
  write(folder, "step('wages', function() " + not_yet + " end)");
  CHECK(run_in(folder, {"resume"}).exit == 1);
  write(folder, "step('pay', function() " + not_yet + " end)");
  CHECK(run_in(folder, {"resume"}).exit == 12);
  CHECK(folder.read("ledger") == "ada\n");
}
