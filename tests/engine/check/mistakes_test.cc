// What is said of a mistake: where it is, and what was meant.

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

namespace {

struct Mistaken {
  const char* line;  ///< the third of a recipe that has `process` and `eth`, and parameters `p`
  const char* said;
};

void check_line(const Mistaken& mistaken) {
  const Folder folder;
  folder.write("recipe.lua", std::string("local process, eth = require 'process', require 'eth'\n"
                                         "local p = recipe { params = { host = param.string {}, "
                                         "era = param.enum { 'early', 'late' } } }\n") +
                                 mistaken.line + "\n");
  const Ran ran = run_runbook({"check", "recipe.lua"}, folder.path());
  INFO(mistaken.line);
  INFO(ran.err);
  CHECK(ran.exit == 3);
  CHECK(ran.out == std::string("recipe.lua:3:") + mistaken.said + "\n");
}

}  // namespace

TEST_CASE("A name that stands for nothing is found, with the one that was meant", "[check]") {
  for (const Mistaken& mistaken : std::initializer_list<Mistaken>{
           {"local site = 1; log(siet)",
            "21: RB0302 undefined variable \"siet\"; did you mean site?"},
           {"step('a', function() fs.read 'b' end)",
            "22: RB0302 undefined variable \"fs\"; did you mean local fs = require \"fs\"?"},
           {"hots = 'a'",
            "1: RB0303 assignment to \"hots\", but no local variable with this name is in scope"},
           {"step('a', function() process.rum { 'ls' } end)",
            "30: RB0206 process has no function \"rum\"; did you mean run?"},
           {"log(p.hots)", "7: RB0206 the recipe has no parameter \"hots\"; did you mean host?"},
           {"log(p.host:uper())",
            "12: RB0206 a string has no method \"uper\"; did you mean upper?"},
           {"local c = eth.chain { url = 'http://a' }; step('a', function() c:blance 'b' end)",
            "66: RB0206 eth.Chain has no method \"blance\"; did you mean balance?"},
           {"local t = { a = eth.chain { url = 'http://a' }, b = eth.chain { url = 'http://b' } }; "
            "step('a', function() for _, c in pairs(t) do c:blance 'b' end end)",
            "134: RB0206 eth.Chain has no method \"blance\"; did you mean balance?"},
           {"step('a', function() log(process.run { 'ls' }.stdot) end)",
            "47: RB0206 the result of process.run has no field \"stdot\"; did you mean stdout?"},
           {"step('a', function() io.open 'b' end)",
            "22: RB0302 undefined variable \"io\": use require \"fs\" for fs.read(path) and "
            "fs.write(path, text), require \"process\" for process.sh(script).text, log(text) to "
            "print, and ask() for input"},
           {"local ok, e = pcall(step, 'a', function() end) if not ok and e.code == 'RB3690' then "
            "log "
            "'a' end",
            "72: RB0206 unknown error code RB3690; did you mean RB3609?"},
           {"if p.era == 'LATE' then log 'a' end",
            "13: RB0206 this value is never \"LATE\"; did you mean late?"},
           {"require 'proces'", "9: RB0204 module \"proces\" not found; did you mean process?"},
           {"if p.era == 'lat' then log 'a' end",
            "13: RB0206 this value is never \"lat\"; did you mean late?"}}) {
    check_line(mistaken);
  }
}

TEST_CASE("What a function does not take is found", "[check]") {
  for (const Mistaken& mistaken : std::initializer_list<Mistaken>{
           {"step('a', function() process.run { 'ls', cwdd = 'b' } end)",
            "42: RB0307 process.run has no option \"cwdd\"; did you mean cwd?"},
           {"step('a', { retyr = 3 }, function() end)",
            "13: RB0307 step has no option \"retyr\"; did you mean retry?"},
           {"step('a', { timeout = 30 }, function() end)",
            "23: RB0306 step: option \"timeout\" cannot be a number"},
           {"step('a', function() process.run { 'ls', decode = 'jsn' } end)",
            "51: RB0306 process.run: option \"decode\" cannot be \"jsn\": expected \"json\", "
            "\"lines\", \"yaml\"; did you mean json?"},
           {"step('a', function() local o = { 'ls', timeuot = '1s' }; process.run(o) end)",
            "40: RB0307 process.run has no option \"timeuot\"; did you mean timeout?"},
           {"local o = { retry = 2, timeout = 30 } step('a', o, function() end)",
            "34: RB0306 step: option \"timeout\" cannot be a number"},
           {"local o = { 'ls' } o.decode = 'jsn' step('a', function() process.run(o) end)",
            "31: RB0306 process.run: option \"decode\" cannot be \"jsn\": expected \"json\", "
            "\"lines\", \"yaml\"; did you mean json?"},
           {"step('a', { timeout = '5 min' }, function() end)",
            "23: RB0306 step: option \"timeout\": \"5 min\" is not a duration; did you mean 5m?"},
           {"eth.chain { key = p.host }", "11: RB0308 eth.chain: option \"url\" is missing"}}) {
    check_line(mistaken);
  }
}

TEST_CASE("A function that is called in another way than it is meant is found", "[check]") {
  for (const Mistaken& mistaken : std::initializer_list<Mistaken>{
           {"step('a', function() process:run { 'ls' } end)",
            "30: RB0206 process.run must be called with a dot; did you mean process.run?"},
           {"local c = eth.chain { url = 'http://a' }; step('a', function() c.balance 'b' end)",
            "66: RB0206 balance must be called with a colon; did you mean c:balance?"},
           {"step(function() end)", "6: RB0306 step: argument name cannot be a function"},
           {"each('a', function(h) log(h) end, { 'b' })",
            "11: RB0306 each: argument list cannot be a function"},
           {"step('a', function() process.run 'ls -l' end)",
            "34: RB0306 process.run takes a list of arguments; did you mean { \"ls\", \"-l\" }?"},
           {"step('a', function() process.run({ 'ls' }, { cwd = 'b' }) end)",
            "44: RB0306 process.run takes a single table that also contains the options"},
           {"wait_until('a', function() process.run { 'ls', reads = true } end)",
            "17: RB0306 wait_until: the function never returns a value, so the wait cannot "
            "succeed"},
           {"local v = step('a', function() process.run { 'ls' } end) log(v:upper())",
            "64: RB0206 cannot read \"upper\" from nil: the function that produces the value "
            "returns nothing"}}) {
    check_line(mistaken);
  }
}

TEST_CASE("Steps of one name, and what happens outside of steps, are found", "[check]") {
  for (const Mistaken& mistaken : std::initializer_list<Mistaken>{
           {"step('a', function() end) step('a', function() end)",
            "32: RB1202 duplicate step name \"a\": already used on line 3"},
           {"group('a', function() end) group('a', function() end)",
            "34: RB1202 duplicate step name \"a\": already used on line 3"},
           {"process.run { 'ls' }", "1: RB1203 process.run is called outside a step"},
           {"local function f() process.run { 'ls' } end f()",
            "20: RB1203 process.run is called outside a step"},
           {"local a = = 1", "11: RB0202 expected expression near '='"}}) {
    check_line(mistaken);
  }
}

TEST_CASE("What keeps a library from loading is said at its place", "[check]") {
  const Folder folder;
  folder.write("lib/site.lua", "\nerror 'no luck'\n");
  folder.write("recipe.lua", "local site = require 'site'\nlog(site)\n");
  const Ran ran = run_runbook({"check", "recipe.lua"}, folder.path());
  CHECK(ran.exit == 3);
  CHECK(ran.out == "lib/site.lua:2:1: RB0301 no luck\n");
}

TEST_CASE("A library that does not load is found wherever it is required, beside other mistakes",
          "[check]") {
  const Folder folder;
  folder.write("lib/site.lua", "\nerror 'no luck'\n");
  folder.write("lib/hosts.lua", "return { at = function() return require 'site' end }\n");
  const auto check = [&](const std::string& recipe) {
    folder.write("recipe.lua", recipe);
    return run_runbook({"check", "recipe.lua"}, folder.path()).out;
  };
  CHECK(check("recipe {}\nlocal site = require 'site'\nlog(site)\n") ==
        "lib/site.lua:2:1: RB0301 no luck\n");
  CHECK(check("recipe {}\nstep('a', function() return require('hosts').at() end)\nlogg 'b'\n") ==
        "lib/site.lua:2:1: RB0301 no luck\n"
        "recipe.lua:3:1: RB0302 undefined variable \"logg\"; did you mean log?\n");
}

TEST_CASE("A module in Lua is looked into, and its callers are held to its comments", "[check]") {
  const Folder folder;
  const auto check = [&](const std::string& effect, const std::string& probe) {
    folder.write("lib/shelf.lua",
                 "--- @class shelf\n"
                 "local M = { probe = {} }\n"
                 "local process = require 'process'\n"
                 "--- @class shelf.put.Options\n"
                 "--- @field on? string\n\n"
                 "--- Puts a book on a shelf.\n"
                 "--- Effect: " +
                     effect +
                     "\n"
                     "--- @param title string\n"
                     "--- @param options? shelf.put.Options\n"
                     "function M.put(title, options)\n"
                     "  process.run { 'shelf', title, options.onn, as = 'shelf.putt', intent = { "
                     "at = 1 } }\n"
                     "end\n"
                     "function M.probe." +
                     probe +
                     "(call) return call.intent and outcome.don() end\n"
                     "return M\n");
    folder.write("recipe.lua",
                 "local shelf = require 'shelf'\n"
                 "step('a', function() shelf.put { 'Emma', on = 'top' } end)\n"
                 "step('b', function() shelf.put { titel = 'Emma' } end)\n"
                 "step('c', function() shelf.put('Emma', { onn = 'top' }) end)\n");
    return run_runbook({"check", "recipe.lua"}, folder.path()).out;
  };
  CHECK(check("once", "put") ==
        "lib/shelf.lua:12:41: RB0206 shelf.put.Options has no field \"onn\"; did you mean on?\n"
        "lib/shelf.lua:12:51: RB0206 shelf has no function probe.putt; did you mean put?\n"
        "lib/shelf.lua:14:59: RB0206 outcome has no function \"don\"; did you mean done?\n"
        "recipe.lua:3:22: RB0308 shelf.put: option \"title\" is missing\n"
        "recipe.lua:3:34: RB0307 shelf.put has no option \"titel\"; did you mean title?\n"
        "recipe.lua:4:42: RB0307 shelf.put has no option \"onn\"; did you mean on?\n");
  CHECK_THAT(check("onec", "put"),
             ContainsSubstring("lib/shelf.lua:11:1: RB0207 shelf.put: \"Effect: onec\" must be "
                               "pure, read, idempotent or once"));
  CHECK_THAT(
      check("once", "pot"),
      ContainsSubstring("lib/shelf.lua:14:1: RB0207 shelf.probe.pot: a probe requires a function"));
}

TEST_CASE("The functions of a library are known in the recipe", "[check]") {
  const Folder folder;
  folder.write("lib/site.lua",
               "local M = {}\n"
               "function M.publish(options) return { url = options.host, at = 1 } end\n"
               "return M\n");
  folder.write("recipe.lua",
               "local site = require 'site'\n"
               "local made = site.publish { host = 'a' }\n"
               "log(made.url)\n"
               "site.publsh {}\n");
  const Ran ran = run_runbook({"check", "recipe.lua"}, folder.path());
  CHECK(ran.exit == 3);
  CHECK(ran.out ==
        "recipe.lua:4:6: RB0206 lib/site.lua has no function \"publsh\"; did you mean publish?\n");
}

TEST_CASE("A library is checked beside recipes that cannot be read", "[check]") {
  const Folder folder;
  folder.write("lib/site.lua", "logg 'a'\n");
  std::filesystem::create_symlink("gone.lua", folder.path() / "old.lua");
  const Ran ran = run_runbook({"check", "lib/site.lua"}, folder.path());
  INFO(ran.err);
  CHECK(ran.exit == 3);
  CHECK_THAT(ran.out, ContainsSubstring("lib/site.lua:1:1: RB0302"));
}
