// Mistakes that new users make, and the advice they get.

#include <filesystem>

#include "engine/cli/shared/commands.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

TEST_CASE("every command with --output accepts -o", "[cli]") {
  for (const runbook::Command& command : runbook::all_commands()) {
    for (const runbook::CommandParameter& parameter : command.parameters) {
      INFO(command.name);
      CHECK((parameter.long_name() != "--output" || parameter.name == "-o,--output"));
    }
  }
  const Folder folder;
  folder.write("r.lua", "step('s', function() end)");
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path()).exit == 0);
  CHECK(run_runbook({"status", "-o", "json"}, folder.path()).out.starts_with('{'));
}

TEST_CASE("syntax and functions of later Lua versions are explained", "[cli]") {
  const Folder folder;
  folder.write("divide.lua", "\nlocal n = 7 // 2\n");
  for (const char* command : {"run", "check"}) {
    const Ran ran = run_runbook({command, "divide.lua"}, folder.path());
    CHECK_THAT(ran.out + ran.err, ContainsSubstring("Lua 5.1") && ContainsSubstring("math.floor"));
  }
  folder.write("url.lua", "local url = = 'http://a' -- a // b\n");
  CHECK_THAT(run_runbook({"run", "url.lua"}, folder.path()).err, !ContainsSubstring("Lua 5.1"));
  folder.write("move.lua", "table.move({}, 1, 0, 1)\ntable.sotr {}\n");
  CHECK_THAT(run_runbook({"check", "move.lua"}, folder.path()).out,
             ContainsSubstring("Lua 5.1, which has no table.move") &&
                 ContainsSubstring("table has no function \"sotr\""));
  CHECK_THAT(run_runbook({"explain", "lua"}, folder.path()).out, ContainsSubstring("LuaJIT"));
}

TEST_CASE("requiring a recipe is found by check, and explained by run", "[cli]") {
  const Folder folder;
  std::filesystem::create_directory(folder.path() / "lib");
  folder.write("lib/child.lua", "recipe { name = 'child' }; step('c', function() end)");
  for (const char* parent : {"recipe { name = 'parent' }", "step('a', function() end)"}) {
    folder.write("p.lua", std::string(parent) + "\nrequire 'child'");
    const Ran checked = run_runbook({"check", "p.lua"}, folder.path());
    CHECK(checked.exit == 3);
    CHECK_THAT(checked.out, ContainsSubstring("p.lua:2:9: RB0205 lib/child.lua calls recipe{}"));
    CHECK_THAT(run_runbook({"run", "p.lua", "--fresh"}, folder.path()).err,
               ContainsSubstring("call it with run_recipe"));
  }
  folder.write("p.lua", "require 'child'\nstep('a', function() end)");  // a shared header
  CHECK(run_runbook({"check", "p.lua"}, folder.path()).exit == 0);
}

TEST_CASE("recipes and modules may have CRLF line endings and a byte order mark", "[cli]") {
  const Folder folder;
  std::filesystem::create_directory(folder.path() / "lib");
  folder.write("lib/greet.lua",
               "\xEF\xBB\xBF--- Greetings.\r\n--- @class greet\r\nlocal M = {}\r\n"
               "--- Greets.\r\n--- Effect: read\r\n--- @param name string\r\n"
               "--- @return string\r\nfunction M.hello(name) return 'hi ' .. name end\r\n"
               "return M\r\n");
  folder.write("r.lua",
               "\xEF\xBB\xBFlocal greet = require 'greet'\r\n"
               "output { said = step('a', function() return greet.hello 'ada' end) }\r\n");
  CHECK(run_runbook({"run", "r.lua"}, folder.path()).out == "said: hi ada\n");
  CHECK(run_runbook({"check", "r.lua"}, folder.path()).exit == 0);
  CHECK_THAT(run_runbook({"explain", "greet"}, folder.path()).out, ContainsSubstring("Greetings."));
}

TEST_CASE("check warns of a library that a built-in module hides", "[cli]") {
  const Folder folder;
  std::filesystem::create_directory(folder.path() / "lib");
  folder.write("lib/json.lua", "return {}");
  folder.write("lib/git.lua", "return {}");
  folder.write("r.lua", "require 'json' require 'git'");
  const Ran ran = run_runbook({"check", "r.lua"}, folder.path());
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.err, ContainsSubstring("warning: lib/json.lua is never loaded") &&
                          !ContainsSubstring("git"));
}

TEST_CASE("the title of RB1215 covers a step that Ctrl-C has interrupted", "[cli]") {
  const Folder folder;
  const std::string page = run_runbook({"explain", "RB1215"}, folder.path()).out;
  CHECK_THAT(page.substr(0, page.find('\n')), ContainsSubstring("interrupted"));
  CHECK_THAT(page, ContainsSubstring("Ctrl-C"));
}
