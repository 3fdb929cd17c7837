// What the recipe language promises, in whole runs of the real program.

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

/// Runs the recipe, which writes to `said` what it has to say; returns that.
std::string said_by(const Folder& folder, const std::string& recipe, int exit = 0) {
  folder.write("r.lua",
               "local fs, process = require 'fs', require 'process'\n"
               "local function say(text) process.run { 'sh', '-c', 'echo \"$0\" >> said', "
               "tostring(text), idempotent = true } end\n" +
                   recipe);
  CHECK(run_in(folder, {"run", "r.lua", "--fresh"}).exit == exit);
  return std::filesystem::exists(folder.path() / "said") ? folder.read("said") : "";
}

}  // namespace

TEST_CASE("each goes through a map in the order of its keys", "[cli][language]") {
  const Folder folder;
  CHECK(said_by(folder, R"lua(
local hosts = { web1 = { ip = '10.0.0.1' }, db1 = { ip = '10.0.0.2' } }
local results = each('configure', hosts, function(host, name)
  say(name .. ' ' .. host.ip)
  return name
end)
each('by address', hosts, { key = 'ip' }, function(_, key) say(key) end)
each('mixed', { 'item', note = 'no item' }, function(item) say(item) end)
step('end', function() say(results.web1) end)
)lua") == "db1 10.0.0.2\nweb1 10.0.0.1\n10.0.0.2\n10.0.0.1\nitem\nweb1\n");
  CHECK(run_in(folder, {"show", "@last", "configure/db1"}).exit == 0);
}

TEST_CASE("each refuses a list with a hole before its first item", "[cli][language]") {
  const Folder folder;
  CHECK(said_by(folder, "each('restart', { 'a', nil, 'c' }, say)", 3) == "");
  CHECK_THAT(run_in(folder, {"resume"}).err,
             ContainsSubstring("r.lua:3: each(\"restart\"): item 2 of 3 is nil"));
}

TEST_CASE("retry repeats a command that fails, and says why it does not", "[cli][language]") {
  const Folder folder;
  const std::string step = R"lua(
step('copy', { retry = { attempts = 3, initial = '5ms' } }, function()
  say 'before'
  process.run { 'sh', '-c', 'echo try >> said; exit 12'OPTION }
end)
)lua";
  const auto with = [&](const std::string& option) {
    std::string recipe = step;
    return recipe.replace(recipe.find("OPTION"), 6, option);
  };
  SECTION("it is idempotent") {
    CHECK(said_by(folder, with(", idempotent = true"), 1) == "before\ntry\ntry\ntry\n");
  }
  SECTION("it may have acted") {
    CHECK(said_by(folder, with(""), 1) == "before\ntry\n");
    CHECK_THAT(run_in(folder, {"status"}).out,
               ContainsSubstring("not retried: process.run may have taken effect"));
  }
  SECTION("the recipe catches its error") {
    std::string recipe = with(", idempotent = true");
    recipe.replace(recipe.find("process.run {"), 13, "pcall(process.run, {");
    recipe.replace(recipe.find(" }\nend"), 2, " })");
    CHECK(said_by(folder, recipe) == "before\ntry\n");
  }
}

TEST_CASE("wait_until goes on until what it looks for is there", "[cli][language]") {
  const Folder folder;
  CHECK(said_by(folder, R"lua(
local function wait(name, look) return wait_until(name, { timeout = '20s', every = '5ms' }, look) end
step('begin', function() process.sh { '(sleep 0.2; echo yes > ready) > /dev/null 2>&1 &' } end)
local text = wait('file', function() return fs.read 'ready' ~= '' and fs.read 'ready' end)
wait('command', function() return process.run { 'test', '-e', 'ready', reads = true }.code == 0 end)
step('end', function() say(text) end)
)lua") == "yes\n\n");
  CHECK(said_by(folder, "wait_until('x', { timeout = '1m' }, function() return fail 'no use' end)",
                1) == "yes\n\n");
}

TEST_CASE("situation tells what a function is called for", "[cli][language]") {
  const Folder folder;
  const std::string recipe = R"lua(
local function tell(who)
  return function()
    local now = situation()
    say(table.concat({ who, tostring(now.item), tostring(now.key), tostring(now.ended),
      now.failure and now.failure.path .. ' ' .. now.failure.message or 'no failure' }, ', '))
  end
end
on_fail(tell 'on_fail')
finally(tell 'finally')
step('elsewhere', function() assert(next(situation()) == nil) end)
each('make', { a = 1, b = 2 }, { undo = tell 'undo' }, function() end)
)lua";
  SECTION("of a step") {
    CHECK(said_by(folder, recipe + "step('check', function() fail 'the reason' end)", 1) ==
          "on_fail, nil, nil, nil, check the reason\n");
    CHECK(run_in(folder, {"undo", "@last", "--yes"}).exit == 0);
    CHECK(folder.read("said") ==
          "on_fail, nil, nil, nil, check the reason\n"
          "undo, 2, b, nil, check the reason\n"
          "undo, 1, a, nil, check the reason\n"
          "finally, nil, nil, undone, check the reason\n");
  }
  SECTION("of an item") {
    CHECK(said_by(folder, recipe + "each('check', { x = 7 }, function() fail 'no' end)", 1) ==
          "on_fail, 7, x, nil, check/x no\n");
  }
  SECTION("of a run that is done") {
    CHECK(said_by(folder, recipe) == "finally, nil, nil, ok, no failure\n");
  }
}

TEST_CASE("a recipe in a folder uses the project's lib", "[cli][language]") {
  const Folder folder;
  folder.write("lib/shared.lua", "return { x = 1 }");
  folder.write("web/release.lua",
               "local shared = require 'shared' output { x = shared.x, at = recipe_folder() }");
  const Ran ran = run_in(folder, {"run", "web/release.lua", "--output", "json"});
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("\"x\":1") && ContainsSubstring("\"at\":\"web\""));
}

TEST_CASE("a null field reads as nil, and is still written", "[cli][language]") {
  const Folder folder;
  const std::string recipe = R"lua(
local json = require 'json'
local answer = json.decode '{ "items": [1, null], "next": null }'
local kept = step('keep', function() return answer end)
step('check', function() if not fs.exists 'go' then fail 'not yet' end end)
step('say', function()
  say(tostring(answer.next) .. ' ' .. tostring(kept.next) .. ' ' .. #kept.items)
  say(json.encode(kept))
end)
)lua";
  CHECK(said_by(folder, recipe, 1) == "");
  folder.write("go", "");
  CHECK(run_in(folder, {"resume"}).exit == 0);
  CHECK(folder.read("said") == "nil nil 2\n{\"items\":[1,null],\"next\":null}\n");
}

TEST_CASE("explain has a page for each word of the language", "[cli][language]") {
  const Folder folder;
  for (const char* word :
       {"each",   "parallel", "group",      "param",  "recipe",  "gate",
        "ask",    "manual",   "wait_until", "sleep",  "finally", "on_fail",
        "undo",   "probe",    "retry",      "output", "secret",  "situation",
        "step",   "outcome",  "bigint",     "error",  "pcall",   "rollback",
        "target", "setup",    "attach",     "note",   "log",     "fail",
        "skip",   "now",      "random",     "uuid",   "env",     "recipe_folder"}) {
    const Ran page = run_in(folder, {"explain", word});
    INFO(page.out);
    CHECK(page.exit == 0);
    CHECK(page.out.starts_with(std::string(word) + "  "));
    CHECK_THAT(page.out, ContainsSubstring("\nExample\n") && !ContainsSubstring("@field"));
  }
  const std::string step = run_in(folder, {"explain", "step"}).out;
  CHECK_THAT(step, ContainsSubstring("call     step(name, options?, fn?)\nreturns  any result\n"));
  CHECK_THAT(step, ContainsSubstring("\n  timeout ") && ContainsSubstring("RB1202  two steps"));
  CHECK_THAT(run_in(folder, {"explain"}).out, ContainsSubstring("\n  each "));
  CHECK_THAT(run_in(folder, {"explain", "paralel"}).err,
             ContainsSubstring("did you mean parallel?"));
}
