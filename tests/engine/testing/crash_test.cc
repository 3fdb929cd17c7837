// What runbook test --crash says: of the call that is at fault, and of tests that it did not reach.
#include <string>

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// `port` is another in each run.
Ran crash_with_port(const std::string& recipe) {
  const Folder folder;
  folder.write("pay.lua",
               "local process = require 'process'\n"
               "local port = step('find a port', function()\n"
               "  return process.run({ 'sh', '-c', 'od -An -N4 -tu4 /dev/urandom | tr -d \" \"',\n"
               "    reads = true }).text\n"
               "end)\n"
               "local function ask(what, work)\n"
               "  process.run { 'sh', '-c', work or 'true', 'http://127.0.0.1:' .. port .. what,\n"
               "    idempotent = true }\n"
               "end\n"
               "local pay = 'echo paid >> ledger'\n" +
                   recipe);
  folder.write("pay_test.lua",
               "local test = require 'test'\n"
               "test('ada is paid once', function()\n"
               "  test.run('pay.lua', { calls = { process = test.real } })\n"
               "end)\n");
  return run_runbook({"test", "--crash", "--cuts", "all"}, folder.path());
}

}  // namespace

TEST_CASE(
    "A crash test names the call that was made twice, also where a port is another in each run") {
  const Ran ran = crash_with_port(
      "step('announce', function() ask '/health' end)\n"
      "step('pay', function() ask('/pay', pay) end)\n"
      "step('tell', function() ask '/told' end)\n");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("/pay\"") && ContainsSubstring("was repeated") &&
                          !ContainsSubstring("/health") && !ContainsSubstring("/told"));
}

TEST_CASE("A crash test names all calls that may be meant, where several were made twice") {
  const Ran ran = crash_with_port("step('pay', function() ask '/health' ask('/pay', pay) end)\n");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("at least one of these calls") &&
                          ContainsSubstring("/health\"") && ContainsSubstring("/pay\"") &&
                          ContainsSubstring(": 2 times instead of 1"));
}

TEST_CASE("A test that --crash has no time for is not tried, and that is no success") {
  const Folder folder;
  folder.write("a.lua", "step('a', function() end)\n");
  folder.write("a_test.lua",
               "local test = require 'test'\n"
               "for number = 1, 3 do\n"
               "  test('test ' .. number, function() test.run 'a.lua' end)\n"
               "end\n");
  const Ran ran = run_runbook({"test", "--crash", "--timeout", "1ms"}, folder.path());
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 124);
  CHECK_THAT(ran.out, ContainsSubstring("untried a_test.lua: test 2") &&
                          ContainsSubstring("\n0 passed, 0 failed, 0 skipped, 3 not tried\n"));
  CHECK_THAT(ran.err, ContainsSubstring("--timeout 10m"));
  const Ran told =
      run_runbook({"test", "--crash", "--timeout", "1ms", "--filter", "test 1", "--output", "json"},
                  folder.path());
  CHECK(parse_json(told.out, "the output").at("ok") == false);
  const Ran enough = run_runbook({"test", "--crash"}, folder.path());
  INFO(enough.out << enough.err);
  CHECK(enough.exit == 0);
  CHECK_THAT(enough.out, ContainsSubstring("3 passed, 0 failed, 0 skipped\n"));
}
