// What the screen says of a run is true at that moment, and short.

#include <filesystem>

#include "tests/engine/cli/recorded.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"
#include "tests/support/terminal.h"
#include "tests/support/tmux.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// On a terminal, where somebody can be asked.
std::string asked(const Folder& folder, const std::string& arguments) {
  return "unset CI; cd '" + folder.path().string() + "' && '" RUNBOOK_BINARY "' " + arguments;
}

}  // namespace

TEST_CASE("what a resume keeps of a list are all its finished items", "[told]") {
  const Folder folder;
  folder.write("r.lua", R"(
local process = require 'process'
each('x', { '1', '2', '3', '4', '5' }, { jobs = 5, keep_going = true }, function(name)
  process.run { 'sh', '-c', 'test "$0" != 2 || test -e ready', name, idempotent = true }
end)
)");
  CHECK(run_runbook({"run", "r.lua"}, folder.path()).exit == 1);
  folder.write("ready", "");
  CHECK_THAT(run_runbook({"resume"}, folder.path()).err,
             ContainsSubstring("keep        x (4 of 5)\n"));
}

TEST_CASE("numbers, true and false are told as they are", "[told]") {
  const Folder folder;
  folder.write("r.lua", "log(8080) log(true) note(0.5)");
  const Ran ran = run_runbook({"run", "r.lua"}, folder.path());
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.err, ContainsSubstring(" 8080\n") && ContainsSubstring(" true\n") &&
                          ContainsSubstring(" 0.5\n"));
}

TEST_CASE("what a recipe logs before its first step stands behind the start, with its time",
          "[told]") {
  const Folder folder;
  folder.write("r.lua",
               "for i = 1, 3e6 do local n = i end\nlog 'computed'\nstep('a', function() end)\n");
  const Ran ran = run_runbook({"run", "r.lua"}, folder.path());
  CHECK_THAT(ran.err, !ContainsSubstring("--:--:--"));
  CHECK(ran.err.find(" start ") < ran.err.find("computed"));
}

TEST_CASE("items that fail are listed with what they printed last, ten at most", "[told]") {
  const Folder folder;
  folder.write("r.lua", R"lua(
local process = require 'process'
local names = {}
for i = 10, 21 do names[#names + 1] = 'n' .. i end
each('convert', names, { keep_going = true, jobs = 4 }, function(name)
  process.run { 'sh', '-c', [[
set -e
echo "codec error in $0" >&2
exit 3
]], name, idempotent = true }
end)
)lua");
  const Ran ran = run_runbook({"run", "r.lua", "--output", "quiet"}, folder.path());
  INFO(ran.err);
  CHECK_THAT(ran.err, ContainsSubstring("convert/n10: RB0612 codec error in n10\n"));
  CHECK_THAT(ran.err, ContainsSubstring("convert/n19:") && !ContainsSubstring("convert/n20:") &&
                          ContainsSubstring("and 2 more") && ContainsSubstring("runbook status"));
  CHECK_THAT(ran.err, !ContainsSubstring("exit 3") && !ContainsSubstring("also"));
  CHECK_THAT(run_runbook({"status"}, folder.path()).out, ContainsSubstring("convert/n21"));
}

TEST_CASE("a command that is skipped while its file exists is not said to happen again", "[told]") {
  const Folder folder;
  folder.write("made", "");
  folder.write("make.lua",
               "local process = require 'process'\n"
               "step('make', function() process.run { 'touch', 'made', creates = 'made' } end)\n"
               "step('check', function() fail 'not yet' end)\n");
  CHECK(run_runbook({"run", "make.lua"}, folder.path()).exit == 1);
  const std::vector<std::string> rewind = {"rewind", "@last", "--to", "make", "--yes"};
  const Ran kept = run_runbook(rewind, folder.path());
  CHECK_THAT(kept.err, ContainsSubstring("will be skipped as long as made exists") &&
                           !ContainsSubstring("will be repeated"));
  CHECK(run_runbook({"resume"}, folder.path()).exit == 1);
  std::filesystem::remove(folder.path() / "made");
  CHECK_THAT(run_runbook({"rewind", "@last", "--to", "check", "--yes"}, folder.path()).err,
             ContainsSubstring("No finished non-idempotent calls"));
}

TEST_CASE("whatever repeats a step says first which of its effects happen again", "[cli]") {
  const Folder folder;
  folder.write(
      "pay.lua",
      "step('pay', function() require('process').run { 'sh', '-c', 'echo paid >> paid' } end)\n"
      "step('look', function() require('process').run { 'test', '-e', 'x', reads = true } end)\n");
  CHECK(run_runbook({"run", "pay.lua"}, folder.path()).exit == 1);
  const std::vector<std::string> command = GENERATE(
      std::vector<std::string>{"resume"}, std::vector<std::string>{"run", "pay.lua", "--continue"});
  std::vector<std::string> words = command;
  words.insert(words.end(), {"--rerun", "pay"});
  const Ran again = run_runbook(words, folder.path());
  CHECK_THAT(again.err,
             ContainsSubstring("These calls already took effect and will be repeated:\n  pay "));
  CHECK(folder.read("paid") == "paid\npaid\n");
}

TEST_CASE("a recipe that fails before it has begun is started again, not resumed", "[cli]") {
  const Folder folder;
  folder.write("r.lua", "local x = nil .. 'text'\nrecipe {}\n");
  const Ran failed = run_runbook({"run", "r.lua"}, folder.path());
  INFO(failed.err);
  CHECK(failed.exit == 3);
  CHECK_THAT(failed.err,
             ContainsSubstring("then repeat the command") && !ContainsSubstring("runbook resume"));
}

TEST_CASE("a rerun with a new result stops for the steps that used the former one", "[told]") {
  const Folder folder;
  const auto write = [&folder](const std::string& port) {
    folder.write(
        "config.lua",
        "local fs, process = require 'fs', require 'process'\n"
        "local port = step('choose the port', function() return " +
            port +
            " end)\n"
            "step('write it', function() fs.write('app.conf', 'port=' .. port) end)\n"
            "step('check', function() process.run { 'grep', '9090', 'app.conf', reads = true } "
            "end)\n");
  };
  write("8080");
  CHECK(run_runbook({"run", "config.lua"}, folder.path()).exit == 1);
  const std::vector<std::string> rerun = {"resume", "@last", "--rerun", "choose the port"};
  CHECK_THAT(run_runbook(rerun, folder.path()).err,
             ContainsSubstring("RB0612") && !ContainsSubstring("has changed"));
  write("9090");
  const Ran changed = run_runbook(rerun, folder.path());
  INFO(changed.err);
  CHECK(changed.exit == 11);
  CHECK_THAT(changed.err, ContainsSubstring(R"(port has changed since "write it" used it)") &&
                              ContainsSubstring("--ANSWER 'write it'"));
  CHECK(run_runbook({"rewind", "@last", "--to", "choose the port", "--yes"}, folder.path()).exit ==
        0);
  CHECK(run_runbook({"resume"}, folder.path()).exit == 0);
}

TEST_CASE("a question takes one key, and repeats itself after a wrong one", "[told]") {
  const Folder folder;
  write_project(folder.path());
  TerminalProgram program({"/bin/sh", "-c", asked(folder, "rewind 7f3a --to prepare")});
  REQUIRE(program.shows("Rewind? [y/N]: "));
  program.type("k");
  REQUIRE(program.shows("y or n [y/N]: "));
  program.type("n");
  REQUIRE(program.shows("Nothing was changed."));
}

TEST_CASE("A gate rejects keys that it does not offer, and repeats its letters", "[told]") {
  const Folder folder;
  folder.write("r.lua", "gate('go live')\n");
  const Tmux terminal(asked(folder, "run r.lua") + "; echo exit $?", 80, 24);
  REQUIRE(terminal.shows("your choice:"));
  terminal.press("z Enter");
  REQUIRE(terminal.shows("z is not a valid choice. a, d or x:"));
  terminal.press("a Enter");
  REQUIRE(terminal.shows("exit 0"));
}

TEST_CASE("runbook new does not overwrite a recipe", "[told]") {
  const Folder folder;
  folder.write("deploy.lua", "-- mine\n");
  const Ran ran = run_runbook({"new", "deploy"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK(ran.err.find("RB0124") != std::string::npos);
  CHECK(folder.read("deploy.lua") == "-- mine\n");
}
