// What commands print may be any bytes, and not what was hoped for: what they did is on record.

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

TEST_CASE("A command that exited with 0 is done, whatever is wrong with its output", "[cli]") {
  const Folder folder;
  folder.write("order.lua", R"lua(
local process = require 'process'
step('order', function()
  return process.run { 'sh', '-c', 'echo ordered >> ledger; echo "✔ placed"', decode = 'json' }.value
end)
)lua");
  const Ran ran = run_runbook({"run", "order.lua"}, folder.path());
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB0811"));
  const Ran again = run_runbook({"resume"}, folder.path());
  CHECK(again.exit == 1);
  CHECK_THAT(again.err, ContainsSubstring("RB0811"));
  CHECK(folder.read("ledger") == "ordered\n");
  CHECK_THAT(run_runbook({"show", "@last", "--output", "json"}, folder.path()).out,
             ContainsSubstring("✔ placed"));
}

TEST_CASE("A recipe that fails with half a character ends as any other", "[cli]") {
  const Folder folder;
  const std::string how = GENERATE("fail('the tool says: ' .. ('✔ placed'):sub(1, 2))",
                                   "error('the tool says: ' .. ('✔ placed'):sub(1, 2))",
                                   "require('json').decode('é')", "note(('✔'):sub(1, 2)) fail 'x'");
  folder.write("half.lua", "step('a', function() " + how + " end)");
  const Ran ran = run_runbook({"run", "half.lua"}, folder.path());
  INFO(how << "\n" << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, !ContainsSubstring("RB0001"));
  CHECK(run_runbook({"status", "--output", "json"}, folder.path()).exit == 0);
}

TEST_CASE("An error that a recipe raises may have any number and any detail", "[cli]") {
  for (const std::string error :
       {"code = 'RB1322'", "code = 'RB1212', detail = { exit_code = 'two' }",
        "code = 'RB1212', detail = { exit_code = 0 }",
        "code = 'RB1212', detail = { exit_code = 256 }",
        "code = 'RB1209', detail = { again = { 7 } }", "code = 'RB0106', detail = { run = 7 }"}) {
    const Folder folder;
    folder.write("r.lua", "step('a', function() end)\nerror { message = 'mine', " + error + " }");
    const Ran failed = run_runbook({"run", "r.lua"}, folder.path());
    INFO(error << "\n" << failed.err);
    CHECK(failed.exit != 0);
    CHECK_THAT(failed.err, ContainsSubstring("mine") && !ContainsSubstring("RB0001"));
    CHECK(run_runbook({"status"}, folder.path()).exit == 0);
  }
}

TEST_CASE("The text of an output is without its last line end, and not recorded", "[cli]") {
  const Folder folder;
  folder.write("text.lua", R"lua(
local process = require 'process'
local whole = step('whole', function() return process.run { 'echo', 'one', reads = true } end)
local text = step('text', function()
  return process.sh({ script = 'printf "one\ntwo\r\n"', reads = true }).text
end)
output { again = whole.text, text = text, whole = whole.stdout }
step('stop', function() process.run { 'test', '-e', 'ready', reads = true } end)
output { later = whole.text }
)lua");
  CHECK(run_runbook({"run", "text.lua"}, folder.path()).exit == 1);
  folder.write("ready", "");
  CHECK(run_runbook({"resume"}, folder.path()).exit == 0);
  const std::string status = run_runbook({"status", "--output", "json"}, folder.path()).out;
  CHECK_THAT(status, ContainsSubstring(R"("again":"one")") &&
                         ContainsSubstring(R"("later":"one")") &&
                         ContainsSubstring(R"("text":"one\ntwo")") &&
                         ContainsSubstring(R"("whole":"one\n")"));
  CHECK_THAT(run_runbook({"show", "@last", "whole", "--output", "json"}, folder.path()).out,
             !ContainsSubstring(R"("text")"));
}
