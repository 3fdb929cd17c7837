// runbook test, as an author of recipes uses it.
#include <string>

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Appends a line to a ledger; `pay` says how its step is written.
std::string paying(const std::string& pay) {
  return "local process, fs = require 'process', require 'fs'\n"
         "local function booked()\n"
         "  return fs.exists 'ledger' and fs.read('ledger'):find('ada', 1, true) ~= nil\n"
         "end\n" +
         pay + "\noutput { total = step('sum', function() return #fs.read 'ledger' end) }\n";
}

const std::string kRealTest =
    "local test = require 'test'\n"
    "test('ada is paid once', function()\n"
    "  test.run('pay.lua', { calls = { process = test.real } })\n"
    "end)\n";

std::string probed(const std::string& answer) {
  return paying("step('pay', { probe = function() return " + answer +
                " end }, function()\n"
                "  process.run { 'sh', '-c', 'echo ada >> ledger' }\n"
                "end)");
}

Ran crash(const std::string& recipe) {
  const Folder folder;
  folder.write("pay.lua", recipe);
  folder.write("pay_test.lua", kRealTest);
  return run_runbook({"test", "--crash", "--cuts", "all"}, folder.path());
}

}  // namespace

TEST_CASE("A test answers the calls of its recipe, and says what it expected") {
  const Folder folder;
  folder.write("site.lua",
               "local http = require 'http'\n"
               "step('look', { retry = 3 }, function()\n"
               "  return http.get('http://site.test/').status\n"
               "end)\n"
               "sleep('think', '3h')\n");
  folder.write(
      "site_test.lua",
      "local test = require 'test'\n"
      "test('it is there', function()\n"
      "  local run = test.run('site.lua', { calls = { ['http.get'] = {} } })\n"
      "  test.equal(run.steps.look.result, 200)\n"
      "end)\n"
      "test('it is not', function()\n"
      "  local run = test.run('site.lua', { calls = { ['http.get'] = { status = 503 } } })\n"
      "  test.equal({ run.status, #run.calls }, { 'failed', 3 })\n"
      "end)\n"
      "test('it should be', function()\n"
      "  local run = test.run('site.lua', { calls = { ['http.get'] = { status = 404 } } })\n"
      "  test.equal(run.status, 'ok')\n"
      "end)\n");
  const Ran ran = run_runbook({"test"}, folder.path());
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out,
             ContainsSubstring("site_test.lua:12: expected \"ok\", found \"failed\"") &&
                 ContainsSubstring("run error: RB0704 GET http://site.test/ returned status 404") &&
                 ContainsSubstring("2 passed, 1 failed, 0 skipped"));
  const Ran some = run_runbook({"test", "--filter", "is there", "--output", "json"}, folder.path());
  CHECK(some.exit == 0);
  CHECK(parse_json(some.out, "the output").at("test") == "it is there");
}

TEST_CASE("A test that fails with nothing but a secret names it") {
  const Folder folder;
  folder.write("token_test.lua",
               "local test = require 'test'\n"
               "local token = secret('token', { env = 'TOKEN' })\n"
               "test('it is told', function() error(token, 0) end)\n");
  const Ran ran = run_runbook({"test"}, folder.path(), {{"TOKEN", "violet lantern 77"}});
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("[secret token]") && ContainsSubstring("1 failed"));
}

TEST_CASE("A call that nobody answers is named, with the entry to add") {
  const Folder folder;
  folder.write("look.lua",
               "local kubectl = require 'kubectl'\n"
               "step('look', function() return kubectl.get 'deployment/web' end)\n");
  folder.write("look_test.lua",
               "local test = require 'test'\n"
               "test('it looks', function() test.run 'look.lua' end)\n"
               "test('a slip', function() test.run('look.lua', { calls = { ['kubectl.gat'] = {} } "
               "}) end)\n");
  const Ran ran = run_runbook({"test"}, folder.path());
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out,
             ContainsSubstring("['kubectl.get'] = {") && ContainsSubstring("deployment/web") &&
                 ContainsSubstring("cannot mock \"kubectl.gat\": no external call has this name"));
}

TEST_CASE("A command whose output is decoded may succeed without any") {
  const Folder folder;
  folder.write(
      "look.lua",
      "local process = require 'process'\n"
      "output { version = step('look', function()\n"
      "  return process.sh({ 'cat version.json', decode = 'json' }).value.version or 'none'\n"
      "end) }\n");
  folder.write("look_test.lua",
               "local test = require 'test'\n"
               "test('unanswered', function() test.run 'look.lua' end)\n"
               "test('answered', function()\n"
               "  test.equal(test.run('look.lua', { calls = { process = {} } }).outputs.version, "
               "'none')\n"
               "end)\n");
  const Ran ran = run_runbook({"test"}, folder.path());
  INFO(ran.out << ran.err);
  CHECK_THAT(ran.out, ContainsSubstring("['process.sh'] = {") &&
                          ContainsSubstring("\n1 passed, 1 failed, 0 skipped\n"));
}

TEST_CASE("A run is stopped when its time is over, and goes on when it is resumed") {
  const Folder folder;
  folder.write("wait.lua", "sleep('a while', '1h')\noutput { done = true }\n");
  folder.write("wait_test.lua",
               "local test = require 'test'\n"
               "test('it', function()\n"
               "  local run = test.run('wait.lua', { timeout = '40m' })\n"
               "  test.equal({ run.status, run.exit }, { 'interrupted', 124 })\n"
               "  test.equal(run:resume({ timeout = false }).outputs, { done = true })\n"
               "end)\n");
  const Ran ran = run_runbook({"test"}, folder.path());
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
}

TEST_CASE("Where an answer of the test fails, the run ends with the test") {
  const Folder folder;
  folder.write("wait.lua",
               "local http = require 'http'\n"
               "wait_until('up', { timeout = '5m' }, function()\n"
               "  return http.get('http://site.test/').status == 200\n"
               "end)\n");
  folder.write(
      "wait_test.lua",
      "local process, test = require 'process', require 'test'\n"
      "test('it waits', function()\n"
      "  test.run('wait.lua', { calls = { ['http.get'] = function() error 'oh' end } })\n"
      "end)\n"
      "test('nothing is left of it', function()\n"
      "  process.sh {\n"
      "    '! grep -qsza \"^$TMPDIR/.*/state/test$\" /proc/[0-9]*/cmdline', reads = true,\n"
      "  }\n"
      "end)\n");
  const Ran ran =
      run_runbook({"test", "--jobs", "1"}, folder.path(), {{"TMPDIR", folder.path().string()}});
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("wait_test.lua:3: oh") &&
                          ContainsSubstring("1 passed, 1 failed, 0 skipped"));
}

TEST_CASE("A tested run changes no file of the project") {
  const Folder folder;
  const std::filesystem::path kept = folder.write("kept", "as it was");
  folder.write("clean.lua",
               "local fs = require 'fs'\n"
               "step('write', function() fs.write('kept', 'new') end)\n"
               "step('remove', function() fs.remove '" +
                   kept.string() + "' end)\n");
  folder.write("clean_test.lua",
               "local test = require 'test'\n"
               "test('it cleans', function() test.run('clean.lua') error 'over' end)\n");
  const Ran ran = run_runbook({"test"}, folder.path());
  INFO(ran.out << ran.err);
  CHECK_THAT(ran.out,
             ContainsSubstring("RB3001") && ContainsSubstring("outside the test's directory"));
  CHECK(folder.read("kept") == "as it was");
}

TEST_CASE("A recipe that survives passes --crash") {
  const Ran ran = crash(probed("booked() and outcome.done() or outcome.not_done()"));
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("killed at "));
}

TEST_CASE("A command that is wrongly idempotent is found by --crash") {
  const Ran ran =
      crash(paying("step('pay', function()\n"
                   "  process.run { 'sh', '-c', 'echo ada >> ledger', idempotent = true }\n"
                   "end)"));
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("was repeated because it has idempotent = true"));
}

TEST_CASE("A probe that always says the same is found by --crash") {
  const Ran done = crash(probed("outcome.done()"));
  INFO(done.out << done.err);
  CHECK(done.exit == 1);
  CHECK_THAT(done.out, ContainsSubstring("the probe wrongly reported \"done\""));
  const Ran never = crash(probed("outcome.not_done()"));
  INFO(never.out << never.err);
  CHECK(never.exit == 1);
  CHECK_THAT(never.out, ContainsSubstring("the probe wrongly reported \"not done\""));
}

TEST_CASE("A step at which a person must decide is named by --crash") {
  const std::string step =
      "step('pay', function() process.run { 'sh', '-c', 'echo ada >> ledger' } end)";
  const Ran ran = crash(paying(step));
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("an operator must decide: pay was interrupted") &&
                          ContainsSubstring("may_ask"));
}

TEST_CASE("A call that nothing can settle asks a person in a crash test, as in reality") {
  const auto crash_answered = [](const std::string& call, const std::string& options) {
    const Folder folder;
    folder.write("act.lua",
                 "local cluster = require('kubectl').cluster { context = 'test' }\n"
                 "local git, http = require 'git', require 'http'\n"
                 "output { done = step('act', function() " +
                     call + " return true end) }\n");
    folder.write("act_test.lua",
                 "local test = require 'test'\n"
                 "test('it acts', function()\n"
                 "  test.run('act.lua', { " +
                     options +
                     "calls = { ['cluster:exec'] = {}, ['git.run'] = {}, ['git.commit'] = {},\n"
                     "    http = {} } })\n"
                     "end)\n");
    return run_runbook({"test", "--crash", "--cuts", "all"}, folder.path());
  };
  for (const char* call : {"cluster:exec { './migrate', object = 'deployment/web' }",
                           "git.run { 'tag', 'v1' }", "http.post 'http://site.test/orders'"}) {
    const Ran ran = crash_answered(call, "");
    INFO(call << ": " << ran.out << ran.err);
    CHECK(ran.exit == 1);
    CHECK_THAT(ran.out, ContainsSubstring("an operator must decide: act was interrupted"));
    const Ran asked = crash_answered(call, "may_ask = { 'act' }, ");
    INFO(asked.out << asked.err);
    CHECK(asked.exit == 0);
  }
  const Ran settled = crash_answered("git.commit 'News'", "");
  INFO(settled.out << settled.err);
  CHECK(settled.exit == 0);
}

TEST_CASE("A crash test that has nothing to compare fails") {
  const std::string time = "output { at = step('look', function() return now() end) }\n";
  const Ran ran = crash(time);
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("there is nothing to compare"));
  const Ran more = crash("step('count', function() return 3 end)\n" + time);
  INFO(more.out << more.err);
  CHECK(more.exit == 0);
}

TEST_CASE("A recipe without tests can be killed too") {
  const Folder folder;
  folder.write(
      "copy.lua",
      "local process = require 'process'\n"
      "local p = recipe { params = { to = param.string {} } }\n"
      "step('copy', function() process.run { 'rsync', 'a', p.to, idempotent = true } end)\n");
  const Ran ran = run_runbook({"test", "--crash", "-p", "to=web1:", "copy.lua"}, folder.path());
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("ok      copy.lua: all calls succeed"));
  const Ran few = run_runbook(
      {"test", "--crash", "--cuts", "2", "--output", "json", "-p", "to=web1:", "copy.lua"},
      folder.path());
  const Json result = parse_json(few.out, "the output").at("result");
  CHECK(result.at("left_out").size() + 2 == result.at("cuts").get<std::size_t>());
}

TEST_CASE("What real tools said is kept beside the test, and answers later") {
  const Folder folder;
  folder.write("date.lua",
               "local process = require 'process'\n"
               "output { at = step('look', function()\n"
               "  return process.run { 'date', '+%s%N', reads = true }.text\n"
               "end) }\n");
  folder.write("date_test.lua",
               "local test = require 'test'\n"
               "test('it tells', function()\n"
               "  error(test.run('date.lua', { calls = { test.recorded() } }).outputs.at)\n"
               "end)\n");
  const Ran before = run_runbook({"test"}, folder.path());
  CHECK_THAT(before.out, ContainsSubstring("runbook test --record"));
  const Ran recorded = run_runbook({"test", "--record"}, folder.path());
  const Ran played = run_runbook({"test"}, folder.path());
  INFO(recorded.out << played.out);
  const auto told = [](const Ran& ran) { return ran.out.substr(ran.out.find('\n')); };
  CHECK(told(recorded) == told(played));
  CHECK_THAT(folder.read("date_test.json"), ContainsSubstring("process.run"));
}

TEST_CASE("What a module in Lua did is recorded as one call, and played") {
  const Folder folder;
  folder.write(
      "note.lua",
      "local fs, git, process = require 'fs', require 'git', require 'process'\n"
      "step('begin', function()\n"
      "  fs.write('note', 'text')\n"
      "  process.run { 'git', 'init', '--quiet', idempotent = true }\n"
      "end)\n"
      "output { commit = step('keep', function() return git.commit('Note').commit end) }\n");
  folder.write("note_test.lua",
               "local test = require 'test'\n"
               "test('it is kept', function()\n"
               "  local run = test.run('note.lua', { calls = { test.recorded() }, env = {\n"
               "    GIT_AUTHOR_NAME = 'Ada', GIT_AUTHOR_EMAIL = 'ada@example.org',\n"
               "    GIT_COMMITTER_NAME = 'Ada', GIT_COMMITTER_EMAIL = 'ada@example.org' } })\n"
               "  error(run.calls[#run.calls].name .. ' ' .. run.outputs.commit)\n"
               "end)\n");
  const Ran recorded = run_runbook({"test", "--record"}, folder.path());
  const Ran played = run_runbook({"test"}, folder.path());
  INFO(recorded.out << played.out << folder.read("note_test.json"));
  const auto told = [](const Ran& ran) { return ran.out.substr(ran.out.find('\n')); };
  CHECK(told(recorded) == told(played));
  CHECK_THAT(played.out, ContainsSubstring(": git.commit "));
  CHECK_THAT(folder.read("note_test.json"),
             ContainsSubstring("\"git.commit\"") && !ContainsSubstring("interpret-trailers"));
}
