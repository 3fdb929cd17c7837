// run and resume, from start to end of the real program.

#include <csignal>
#include <map>
#include <sstream>

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"
#include "tests/support/terminal.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Fails until the file "fixed" exists beside it; its first step appends a line to "effects".
constexpr std::string_view kFragile = R"(
local fs = require 'fs'
local process = require 'process'
local first = step('first', function()
  process.run { 'sh', '-c', 'echo once >> effects' }
  return 'made'
end)
step('second', function()
  process.run { 'sh', '-c', 'test -e fixed || { echo not fixed >&2; exit 3; }', idempotent = true }
end)
output { first = first }
)";

/// Writes "waiting", then waits for the file "go".
constexpr std::string_view kWaiting = R"(
local fs = require 'fs'
step('begin', function() fs.write('waiting', 'yes') end)
wait_until('go', { every = '20ms', timeout = '1m' }, function() return fs.stat('go') and true end)
output { done = true }
)";

Json session_status(const Folder& folder) {
  return parse_json(run_runbook({"status", "--output", "json"}, folder.path()).out, "status");
}

std::string id_of(const Folder& folder) {
  return session_status(folder).at("run").get<std::string>();
}

}  // namespace

TEST_CASE("a failed run shows the card, and a resume starts at the step that failed", "[cli]") {
  const Folder folder;
  folder.write("fragile.lua", std::string(kFragile));
  const Ran failed = run_runbook({"run", "fragile.lua"}, folder.path());
  CHECK(failed.exit == 1);
  CHECK(failed.out.empty());
  for (const char* part :
       {"ok          first", "FAIL        second", "RB0612", "(step \"second\")",
        "at       fragile.lua:9", "exit 3", "    not fixed", "\n    runbook resume "}) {
    CHECK_THAT(failed.err, ContainsSubstring(part));
  }
  folder.write("fixed", "");
  const Ran resumed = run_runbook({"resume"}, folder.path());
  CHECK(resumed.exit == 0);
  CHECK(resumed.out == "first: made\n");
  CHECK_THAT(resumed.err, ContainsSubstring("keep        first"));
  CHECK(folder.read("effects") == "once\n");
}

TEST_CASE("what a resume keeps has the items of an each as one, with their number", "[cli]") {
  const Folder folder;
  folder.write("r.lua",
               "step('first', function() end)\n"
               "each('roll', { 'a', 'b', 'c' }, function() end)\n"
               "step('last', function() fail 'not yet' end)\n");
  CHECK(run_runbook({"run", "r.lua"}, folder.path()).exit == 1);
  const Ran resumed = run_runbook({"resume"}, folder.path());
  CHECK_THAT(resumed.err, ContainsSubstring("keep        first, roll (3)\n"));
}

TEST_CASE("run refuses to guess when a run of the recipe is unfinished", "[cli]") {
  const Folder folder;
  folder.write("fragile.lua", std::string(kFragile));
  run_runbook({"run", "fragile.lua"}, folder.path());
  const std::string id = id_of(folder);
  const Ran ran = run_runbook({"run", "fragile.lua"}, folder.path());
  CHECK(ran.exit == 12);
  CHECK_THAT(ran.err, ContainsSubstring("RB0106"));
  CHECK_THAT(ran.err, ContainsSubstring("runbook resume " + id));
  CHECK_THAT(ran.err, ContainsSubstring("runbook run fragile.lua --fresh"));
  CHECK(run_runbook({"run", "fragile.lua", "--fresh"}, folder.path()).exit == 1);
  CHECK(id_of(folder) != id);
}

TEST_CASE("on a terminal run offers to resume, to show, or to begin anew", "[cli]") {
  const Folder folder;
  const std::string recipe = folder.write("fragile.lua", std::string(kFragile)).string();
  run_runbook({"run", "fragile.lua"}, folder.path());
  folder.write("fixed", "");
  TerminalProgram terminal(
      {RUNBOOK_BINARY, "run", recipe, "--state", (folder.path() / ".runbook").string()},
      {{"CI", ""}});
  REQUIRE(terminal.shows("[r]esume that run  ne[w] run  cancel and [b]egin again  sh[o]w: "));
  terminal.type("o\n");
  REQUIRE(terminal.shows("Steps"));
  REQUIRE(terminal.shows("[r]esume that run  ne[w] run  cancel and [b]egin again  sh[o]w: "));
  terminal.type("r\n");
  CHECK(terminal.wait() == 0);
  CHECK_THAT(terminal.screen(), ContainsSubstring("first: made"));
  CHECK(folder.read("effects") == "once\n");
}

TEST_CASE("run offers a new run where the unfinished one has other parameters", "[cli]") {
  const Folder folder;
  const std::string recipe =
      folder
          .write("release.lua",
                 "local p = recipe { params = { version = param.integer {} } }\n"
                 "step('release', function() if p.version == 1 then fail 'sick' end end)\n"
                 "output { released = p.version }\n")
          .string();
  CHECK(run_runbook({"run", "release.lua", "-p", "version=1"}, folder.path()).exit == 1);
  const std::string key = GENERATE("w\n", "r\n");
  TerminalProgram terminal({RUNBOOK_BINARY, "run", recipe, "-p", "version=2", "--state",
                            (folder.path() / ".runbook").string()},
                           {{"CI", ""}});
  REQUIRE(terminal.shows("version was 1 when the run was started, but is now 2."));
  REQUIRE(terminal.shows("ne[w] run  [r]esume with the original parameters  cancel and"));
  terminal.type(key);
  CHECK(terminal.wait() == (key == "w\n" ? 0 : 1 << 8));
  CHECK_THAT(terminal.screen(), ContainsSubstring(key == "w\n" ? "released: 2" : "sick"));
}

TEST_CASE("A new run on a terminal ends the one that has its lock, if that is wanted", "[cli]") {
  const Folder folder;
  const std::string recipe =
      folder
          .write("deploy.lua",
                 "local p = recipe { params = { tag = param.string {} }, lock = 'the cluster' }\n"
                 "step('deploy', function() if p.tag == 'v7' then fail 'no such image' end end)\n")
          .string();
  CHECK(run_runbook({"run", "deploy.lua", "-p", "tag=v7"}, folder.path()).exit == 1);
  const std::string first = id_of(folder);
  TerminalProgram terminal({RUNBOOK_BINARY, "run", recipe, "-p", "tag=v8", "--state",
                            (folder.path() / ".runbook").string()},
                           {{"CI", ""}});
  REQUIRE(terminal.shows("ne[w] run  [r]esume with the original parameters  cancel and"));
  terminal.type("w\n");
  REQUIRE(terminal.shows("Cancel that run permanently and start a new run? [y/N]: "));
  const bool is_wanted = GENERATE(false, true);
  terminal.type(is_wanted ? "y" : "n");
  CHECK(terminal.wait() == (is_wanted ? 0 : 12 << 8));
  CHECK_THAT(run_runbook({"status", first}, folder.path()).out,
             ContainsSubstring(is_wanted ? "cancelled" : "failed"));
}

TEST_CASE("A run is offered for what it can still do", "[cli]") {
  const Folder folder;
  const std::string recipe =
      folder
          .write(
              "deploy.lua",
              "local p = recipe { params = { key = param.secret { env = 'KEY' } } }\n"
              "step('a', { undo = function() fail 'not yet' end }, function() return p.key end)\n"
              "step('b', function() fail 'never' end)\n")
          .string();
  const std::string key = "a-long-secret";
  CHECK(run_runbook({"run", "deploy.lua"}, folder.path(), {{"KEY", key}}).exit == 1);
  const std::string first = id_of(folder);
  const bool is_undone = GENERATE(false, true);
  if (is_undone) {
    CHECK(run_runbook({"undo", "deploy", "--yes"}, folder.path(), {{"KEY", key}}).exit == 1);
  }
  TerminalProgram terminal(
      {RUNBOOK_BINARY, "run", recipe, "--state", (folder.path() / ".runbook").string()},
      {{"CI", ""}, {"KEY", is_undone ? key : "another-secret"}});
  if (is_undone) {
    REQUIRE(terminal.shows("That run cannot be resumed: the run is being undone"));
    REQUIRE(terminal.shows("\nne[w] run  sh[o]w: "));
    terminal.type("r\n");
    REQUIRE(terminal.shows("\nne[w] run  sh[o]w: "));  // asked again
  } else {
    REQUIRE(terminal.shows("key has changed since the run was started"));
    REQUIRE(terminal.shows("ne[w] run  [r]esume with the rotated secret  sh[o]w: "));
  }
  terminal.type("w\n");
  CHECK(terminal.wait() == 1 << 8);
  CHECK(id_of(folder) != first);
}

TEST_CASE("With --no-input nobody is asked, not even on a terminal", "[cli]") {
  const Folder folder;
  const std::string recipe = folder.write("fragile.lua", std::string(kFragile)).string();
  run_runbook({"run", "fragile.lua"}, folder.path());
  TerminalProgram terminal({RUNBOOK_BINARY, "run", recipe, "--no-input", "--state",
                            (folder.path() / ".runbook").string()});
  CHECK(terminal.wait() == 12 << 8);
}

TEST_CASE("resume of a finished run repeats its results", "[cli]") {
  const Folder folder;
  folder.write("fragile.lua", std::string(kFragile));
  folder.write("fixed", "");
  CHECK(run_runbook({"run", "fragile.lua"}, folder.path()).exit == 0);
  const Ran again = run_runbook({"resume"}, folder.path());
  CHECK(again.exit == 0);
  CHECK(again.out == "first: made\n");
  CHECK_THAT(again.err, ContainsSubstring("Nothing left to do"));
}

TEST_CASE("JSON output is one event a line, numbered without a gap", "[cli]") {
  const Folder folder;
  folder.write("fragile.lua", std::string(kFragile));
  const Ran ran = run_runbook({"run", "fragile.lua", "--output", "json"}, folder.path());
  CHECK(ran.exit == 1);
  std::size_t count = 0;
  std::string last;
  for (std::size_t begin = 0; begin < ran.out.size(); ++count) {
    const std::size_t end = ran.out.find('\n', begin);
    const Json line = parse_json(ran.out.substr(begin, end - begin), "line");
    CHECK(line.at("seq") == count + 1);
    last = line.at("type").get<std::string>();
    begin = end + 1;
  }
  CHECK(count > 5);
  CHECK(last == "session.ended");
}

TEST_CASE("quiet output is the results alone", "[cli]") {
  const Folder folder;
  folder.write("fragile.lua", std::string(kFragile));
  folder.write("fixed", "");
  const Ran ran = run_runbook({"run", "fragile.lua", "--output", "quiet"}, folder.path());
  CHECK(ran.exit == 0);
  CHECK(ran.out == "first: made\n");
  CHECK(ran.err.empty());
}

TEST_CASE("a killed run is interrupted, and while it is driven others are refused", "[cli]") {
  const Folder folder;
  folder.write("waiting.lua", std::string(kWaiting));
  const int pid = start_runbook({"run", "waiting.lua"}, folder.path());
  REQUIRE(eventually([&] { return std::filesystem::exists(folder.path() / "waiting"); }));
  CHECK(session_status(folder).at("state") == "running");
  const Ran second = run_runbook({"resume"}, folder.path());
  CHECK(second.exit == 20);
  CHECK_THAT(second.err, ContainsSubstring("pid " + std::to_string(pid)));
  kill(pid, SIGKILL);
  CHECK(wait_for(pid) == 128 + SIGKILL);
  CHECK(session_status(folder).at("state") == "interrupted");
  folder.write("go", "");
  const Ran resumed = run_runbook({"resume"}, folder.path());
  CHECK(resumed.exit == 0);
  CHECK(resumed.out == "done: true\n");
}

TEST_CASE("Option --timeout ends the session with 124 and the run can go on", "[cli]") {
  const Folder folder;
  folder.write("waiting.lua", std::string(kWaiting));
  CHECK(run_runbook({"run", "waiting.lua", "--timeout", "300ms"}, folder.path()).exit == 124);
  folder.write("go", "");
  CHECK(run_runbook({"resume"}, folder.path()).exit == 0);
}

TEST_CASE("a dead stdout or stderr does not end a run", "[cli]") {
  const Folder folder;
  folder.write("fragile.lua", std::string(kFragile));
  folder.write("fixed", "");
  const std::string command = "'" RUNBOOK_BINARY "' run fragile.lua 2>&1 | true";
  run_program({"/bin/sh", "-c", command}, folder.path());
  REQUIRE(eventually([&] { return session_status(folder).at("state") != "running"; }));
  CHECK(session_status(folder).at("state") == "ok");
}

TEST_CASE("a recipe that does not load is exit 3, with its line, and leaves no run to resume",
          "[cli]") {
  const Folder folder;
  folder.write("broken.lua", "local x = 1\nstep('a' function() end)\n");
  const Ran ran = run_runbook({"run", "broken.lua"}, folder.path());
  CHECK(ran.exit == 3);
  CHECK_THAT(ran.err, ContainsSubstring("RB0202"));
  CHECK_THAT(ran.err, ContainsSubstring("broken.lua:2"));
  folder.write("broken.lua", "output { x = 1 }\n");
  CHECK(run_runbook({"run", "broken.lua"}, folder.path()).exit == 0);
  const Ran missing = run_runbook({"run", "brokn.lua"}, folder.path());
  CHECK(missing.exit == 3);
  CHECK_THAT(missing.err, ContainsSubstring("broken.lua"));
}

TEST_CASE("wrong parameters are reported together before anything happens", "[cli]") {
  const Folder folder;
  folder.write(
      "p.lua",
      "local p = recipe { params = { count = param.integer { min = 1 }, to = param.address "
      "{} } }\nstep('x', function() return p.count end)\n");
  const Ran ran = run_runbook({"run", "p.lua", "-p", "count=zero", "-p", "cuont=1"}, folder.path());
  CHECK(ran.exit == 2);
  for (const char* name : {"count", "cuont", "to"}) {
    CHECK_THAT(ran.err, ContainsSubstring(name));
  }
  CHECK_THAT(run_runbook({"runs"}, folder.path()).out, !ContainsSubstring("p.lua"));
}

TEST_CASE("a file named without a command is run", "[cli]") {
  const Folder folder;
  folder.write("fragile.lua", std::string(kFragile));
  folder.write("fixed", "");
  CHECK(run_runbook({"fragile.lua"}, folder.path()).out == "first: made\n");
}

TEST_CASE("Option --rerun runs a finished step again, and only that", "[cli]") {
  const Folder folder;
  folder.write("fragile.lua", std::string(kFragile));
  run_runbook({"run", "fragile.lua"}, folder.path());
  folder.write("fixed", "");
  CHECK(run_runbook({"resume", "--rerun", "first"}, folder.path()).exit == 0);
  CHECK(folder.read("effects") == "once\nonce\n");
  const Ran unknown = run_runbook({"resume", "--rerun", "frist"}, folder.path());
  CHECK(unknown.exit == 2);
  CHECK_THAT(unknown.err, ContainsSubstring("first"));
}

TEST_CASE("Steps that can be undone are recorded as such, items of an each too", "[cli]") {
  const Folder folder;
  folder.write("r.lua", R"(
step('plain', function() end)
step('undoable', { undo = function() end }, function() end)
each('many', { 'a' }, { undo = function() end }, function() end)
)");
  CHECK(run_runbook({"run", "r.lua"}, folder.path()).exit == 0);
  const std::string events = run_runbook({"show", "--output", "json"}, folder.path()).out;
  std::map<std::string, bool> recorded;
  std::istringstream lines(events);
  for (std::string line; std::getline(lines, line);) {
    const Json event = parse_json(line, "event");
    if (event.at("type") == "step.started") {
      recorded[event.at("step")] = event.value("has_undo", false);
    }
  }
  CHECK(recorded ==
        std::map<std::string, bool>{{"plain", false}, {"undoable", true}, {"many/a", true}});
}
