// The program was killed inside a call: what a person can say of it, and what happens then.

#include <csignal>
#include <filesystem>

#include "engine/base/json.h"
#include "tests/support/advice.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Kills the program once what it runs has written the file `begun`.
void kill_once_begun(const Folder& folder, const std::vector<std::string>& arguments) {
  const int driver = start_runbook(arguments, folder.path());
  REQUIRE(eventually([&] { return std::filesystem::exists(folder.path() / "begun"); }));
  ::kill(driver, SIGKILL);
  CHECK(wait_for(driver) == 128 + SIGKILL);
  std::filesystem::remove(folder.path() / "begun");
}

Ran run_here(const Folder& folder, const std::vector<std::string>& arguments) {
  Ran ran = run_runbook(arguments, folder.path());
  UNSCOPED_INFO(arguments.front() << ": " << ran.err);
  return ran;
}

// Each command hangs after it has worked while the file `hang` names it.
constexpr std::string_view kMove = R"lua(
local process = require 'process'
local function work(text)
  process.run { 'sh', '-c', 'echo "$0" >> ledger; if grep -qs "$0" hang; then : > begun; exec sleep 600; fi', text }
end
step('move the money', function()
  work 'taken from ada'
  work 'given to bob'
end)
)lua";

/// Cut off in the call that the text names.
void cut_off(const Folder& folder, const std::string& text) {
  folder.write("move.lua", std::string(kMove));
  folder.write("hang", text);
  kill_once_begun(folder, {"run", "move.lua"});
  std::filesystem::remove(folder.path() / "hang");
  CHECK(run_here(folder, {"resume"}).exit == 11);
}

const std::vector<std::string> kMark = {"mark", "@last", "move the money"};

Ran mark(const Folder& folder, const std::string& as) {
  std::vector<std::string> arguments = kMark;
  arguments.insert(arguments.end(), {as, "--reason", "the ledger says so"});
  return run_here(folder, arguments);
}

}  // namespace

TEST_CASE("a step that was cut off in its first call goes on behind it", "[cli]") {
  const Folder folder;
  cut_off(folder, "taken from ada");
  const Ran status = run_here(folder, {"status"});
  CHECK_THAT(status.out, ContainsSubstring("'move the money' call-done"));
  CHECK_THAT(mark(folder, "call-done").err, ContainsSubstring("continues after the call"));
  CHECK(run_here(folder, {"resume"}).exit == 0);
  CHECK(folder.read("ledger") == "taken from ada\ngiven to bob\n");
}

TEST_CASE("a call that did not happen is made again, and the one before it is not", "[cli]") {
  const Folder folder;
  cut_off(folder, "given to bob");
  mark(folder, "not-done");
  CHECK(run_here(folder, {"resume"}).exit == 0);
  CHECK(folder.read("ledger") == "taken from ada\ngiven to bob\ngiven to bob\n");
}

TEST_CASE("whoever ends the whole step is told what is left out, and can correct it", "[cli]") {
  const bool skips = GENERATE(false, true);
  const Folder folder;
  cut_off(folder, "taken from ada");
  const Ran ended = skips ? run_here(folder, {"skip", "@last", "move the money", "--reason", "no"})
                          : mark(folder, "done");
  CHECK_THAT(ended.err, ContainsSubstring("The rest of the step after process.run is skipped. To "
                                          "run the rest of the step instead: runbook mark ") &&
                            ContainsSubstring(" 'move the money' call-done"));
  mark(folder, "call-done");
  CHECK(run_here(folder, {"resume"}).exit == 0);
  CHECK(folder.read("ledger") == "taken from ada\ngiven to bob\n");
}

TEST_CASE("a step that was marked failed is done after all", "[cli]") {
  const Folder folder;
  cut_off(folder, "given to bob");
  mark(folder, "failed");
  const Ran failed = run_here(folder, {"resume"});
  CHECK(failed.exit == 1);
  CHECK_THAT(advice_in(failed.err).at(0), ContainsSubstring("runbook mark"));
  mark(folder, "not-done");
  CHECK(run_here(folder, {"resume"}).exit == 0);
  CHECK(folder.read("ledger") == "taken from ada\ngiven to bob\ngiven to bob\n");
}

TEST_CASE("a result that the recipe reads can be given later", "[cli]") {
  const Folder folder;
  folder.write("r.lua", R"(
local process = require 'process'
step('order', function()
  local ordered = process.run { 'sh', '-c', 'echo ordered >> ledger; : > begun; exec sleep 600' }
  return ordered.stdout
end)
)");
  kill_once_begun(folder, {"run", "r.lua"});
  CHECK(run_here(folder, {"resume"}).exit == 11);
  const std::vector<std::string> said = {"mark", "@last", "order", "call-done", "--reason", "seen"};
  CHECK_THAT(run_here(folder, said).err, ContainsSubstring("--result"));
  CHECK(run_here(folder, {"resume"}).exit == 1);
  std::vector<std::string> corrected = said;
  corrected.insert(corrected.end(), {"--result", R"({"stdout":"number 7"})"});
  CHECK(run_here(folder, corrected).exit == 0);
  CHECK(run_here(folder, {"resume"}).exit == 0);
  CHECK(folder.read("ledger") == "ordered\n");
}

TEST_CASE("the result of a step that went on behind a marked call can still be given", "[cli]") {
  const Folder folder;
  folder.write("r.lua", R"(
local process = require 'process'
local made = step('make', function()
  return process.run { 'sh', '-c', 'echo once >> ledger; : > begun; exec sleep 600' }
end)
output { id = made.text }
)");
  kill_once_begun(folder, {"run", "r.lua"});
  CHECK(run_here(folder, {"resume"}).exit == 11);
  const std::vector<std::string> said = {"mark", "@last", "make", "call-done", "--reason", "seen"};
  CHECK(run_here(folder, said).exit == 0);
  CHECK(run_here(folder, {"resume"}).exit == 1);
  const Ran refused = run_here(folder, said);
  CHECK(refused.exit != 0);
  CHECK_THAT(refused.err, ContainsSubstring(" make done --reason '...' --result '...'") &&
                              !ContainsSubstring("--rerun"));
  CHECK(run_here(folder, {"mark", "@last", "make", "done", "--reason", "seen", "--result",
                          R"({"text":"id-7"})"})
            .exit == 0);
  CHECK(run_here(folder, {"resume"}).out == "id: id-7\n");
  CHECK(folder.read("ledger") == "once\n");
}

TEST_CASE("resume --rerun lists what it does a second time", "[cli]") {
  const Folder folder;
  cut_off(folder, "given to bob");
  const Ran again = run_here(folder, {"resume", "@last", "--rerun", "move the money"});
  CHECK(again.exit == 0);
  CHECK_THAT(again.err,
             ContainsSubstring("These calls already took effect and will be repeated:") &&
                 ContainsSubstring("taken from ada") && ContainsSubstring("not undone first"));
}

TEST_CASE("nothing can be said of a step that was not cut off", "[cli]") {
  const Folder folder;
  folder.write("r.lua",
               "step('one', function() return 1 end) step('two', function() fail 'no' end)");
  run_here(folder, {"run", "r.lua"});
  for (const char* step : {"one", "two"}) {
    CHECK(run_here(folder, {"mark", "@last", step, "call-done", "--reason", "r"}).exit == 2);
  }
}

// --- finally, undo and groups -------------------------------------------------------------------

namespace {

constexpr std::string_view kHang = R"lua(
local process = require 'process'
local function work(text)
  process.run { 'sh', '-c', 'if test -e hang; then : > begun; exec sleep 600; fi; echo "$0" >> ledger', text }
end
)lua";

}  // namespace

TEST_CASE("resume --rerun of a group decides on what was cut off in its steps, too", "[cli]") {
  const Folder folder;
  folder.write("r.lua", std::string(kHang) +
                            "group('pay', function() step('ada', function() work 'paid' end) end)");
  folder.write("hang", "");
  kill_once_begun(folder, {"run", "r.lua"});
  std::filesystem::remove(folder.path() / "hang");
  CHECK(run_here(folder, {"resume", "@last", "--rerun", "pay"}).exit == 0);
  CHECK(folder.read("ledger") == "paid\n");
}

TEST_CASE("a finally that was cut off is done again, by --rerun or after it was said", "[cli]") {
  const bool says_so = GENERATE(false, true);
  const Folder folder;
  folder.write("r.lua",
               std::string(kHang) +
                   "finally(function() work 'tidied' end) step('work', function() fail 'no' end)");
  CHECK(run_here(folder, {"run", "r.lua"}).exit == 1);
  folder.write("hang", "");
  kill_once_begun(folder, {"cancel", "@last"});
  std::filesystem::remove(folder.path() / "hang");
  const Ran stopped = run_here(folder, {"resume"});
  CHECK(stopped.exit == 11);
  CHECK_THAT(stopped.err, ContainsSubstring("finally/1 not-done"));
  if (says_so) {
    CHECK(run_here(folder, {"mark", "@last", "finally/1", "not-done", "--reason", "r"}).exit == 0);
    CHECK(run_here(folder, {"resume"}).exit == 0);
  } else {
    CHECK(run_here(folder, {"resume", "@last", "--rerun", "work"}).exit != 0);
    CHECK(run_here(folder, {"resume", "@last", "--rerun", "finally/1"}).exit == 0);
  }
  CHECK(folder.read("ledger") == "tidied\n");
}

TEST_CASE("an undo that was cut off is done again, by --rerun or after it was said", "[cli]") {
  const bool says_so = GENERATE(false, true);
  const Folder folder;
  folder.write("r.lua",
               std::string(kHang) +
                   "step('a', { undo = function() work 'undone' end }, function() return 1 end)");
  CHECK(run_here(folder, {"run", "r.lua"}).exit == 0);
  folder.write("hang", "");
  kill_once_begun(folder, {"undo", "@last", "--yes"});
  std::filesystem::remove(folder.path() / "hang");
  const Ran stopped = run_here(folder, {"undo", "@last", "--yes"});
  CHECK(stopped.exit == 11);
  CHECK_THAT(run_here(folder, {"status"}).out, ContainsSubstring("--rerun undo/a"));
  if (says_so) {
    const Ran said = run_here(folder, {"mark", "@last", "undo/a", "not-done", "--reason", "r"});
    CHECK_THAT(said.err, ContainsSubstring("Next:\n    runbook undo"));
    CHECK(run_here(folder, {"undo", "@last", "--yes"}).exit == 0);
  } else {
    CHECK(run_here(folder, {"undo", "@last", "--yes", "--rerun", "undo/a"}).exit == 0);
  }
  CHECK(folder.read("ledger") == "undone\n");
}

// --- what is typed, and what comes next
// -----------------------------------------------------------

TEST_CASE("a result that stands for an answer has the fields of one", "[cli]") {
  const Folder folder;
  folder.write("ask.lua", R"(
local answer = ask('size', { size = param.integer {} })
output { double = answer.size * 2 }
)");
  CHECK(run_here(folder, {"run", "ask.lua"}).exit == 10);
  for (const char* command : {"mark", "skip"}) {
    std::vector<std::string> said = {command, "@last", "size"};
    if (command == std::string("mark")) {
      said.emplace_back("done");
    }
    said.insert(said.end(), {"--reason", "by hand", "--result"});
    for (const char* wrong : {"1", "{}", R"({"size":"x"})"}) {
      std::vector<std::string> arguments = said;
      arguments.emplace_back(wrong);
      const Ran refused = run_here(folder, arguments);
      CHECK(refused.exit == 2);
      CHECK_THAT(refused.err, ContainsSubstring("size"));
    }
  }
  CHECK(run_here(folder,
                 {"mark", "@last", "size", "done", "--reason", "r", "--result", R"({"size":4})"})
            .exit == 0);
  CHECK_THAT(run_here(folder, {"resume"}).out, ContainsSubstring("double: 8"));
}

TEST_CASE("where a resume would only fail again, a rewind is offered that repeats nothing",
          "[cli]") {
  const Folder folder;
  folder.write("release.lua", R"(
local process = require 'process'
if not pcall(step, 'release', function() process.run { 'test', '-e', 'ready', reads = true } end) then
  step('roll back', function() process.run { 'true', idempotent = true } end)
  fail 'the release was rolled back'
end
)");
  CHECK_THAT(run_here(folder, {"run", "release.lua"}).err, ContainsSubstring("--from release"));
  folder.write("ready", "");
  CHECK(run_here(folder, {"rewind", "@last", "--to", "release", "--yes"}).exit == 0);
  CHECK(run_here(folder, {"resume"}).exit == 0);
}
