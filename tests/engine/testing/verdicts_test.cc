// Cases in which runbook test could fail a correct recipe, or pass a wrong one.
#include <string>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

namespace {

/// Kills a run of `recipe` at every place. `options` are those of test.run.
Ran crash_everywhere(const std::string& recipe, const std::string& options) {
  const Folder folder;
  folder.write("r.lua", "local fs, process = require 'fs', require 'process'\n" + recipe);
  folder.write("r_test.lua",
               "local test = require 'test'\n"
               "test('t', function() test.run('r.lua', { " +
                   options + " }) end)\n");
  return run_runbook({"test", "--crash", "--cuts", "all"}, folder.path());
}

constexpr const char* kRealCommands = "calls = { process = test.real }";

}  // namespace

TEST_CASE("Mocked commands fail and have text in every module, as those of process do") {
  const Folder folder;
  folder.write("r.lua", R"(
local p = recipe { params = { call = param.string {}, check = param.boolean { default = true } } }
local web = require('ssh').host { 'web1' }
local calls = {
  ['ssh.run'] = function() return web:run { './migrate', check = p.check } end,
  ['ssh.sh'] = function() return web:sh('./migrate', { check = p.check }) end,
  ['git.run'] = function() return require('git').run { 'gc', check = p.check } end,
  ['docker.run'] = function() return require('docker').run { 'alpine', check = p.check } end,
}
output { ran = step('migrate', calls[p.call]) }
)");
  folder.write("r_test.lua", R"(
local test = require 'test'
for _, name in ipairs { 'ssh.run', 'ssh.sh', 'git.run', 'docker.run' } do
  test(name, function()
    local function run(check)
      local calls = { [name] = { code = 3, stdout = 'v1\n' } }
      return test.run('r.lua', { params = { call = name, check = check }, calls = calls })
    end
    test.equal(run(true).error.code, 'RB0612')
    local unchecked = run(false).outputs.ran
    test.equal({ unchecked.code, unchecked.text }, { 3, 'v1' })
  end)
end
)");
  const Ran ran = run_runbook({"test"}, folder.path());
  INFO(ran.out << ran.err);
  CHECK_THAT(ran.out, ContainsSubstring("4 passed, 0 failed"));
}

TEST_CASE("A crash test compares files with random names by number and content") {
  const Ran right =
      crash_everywhere("step('a', function() fs.write('user-' .. uuid(), 'x') end)", "");
  INFO(right.out << right.err);
  CHECK(right.exit == 0);
  CHECK_THAT(right.out, ContainsSubstring("compared by count and content"));
  const Ran wrong = crash_everywhere(
      "step('a', function() process.run { 'mktemp', 'user-XXXXXX', idempotent = true } end)",
      kRealCommands);
  INFO(wrong.out << wrong.err);
  CHECK(wrong.exit == 1);
  CHECK_THAT(wrong.out, ContainsSubstring("expected 1, found 2"));
}

TEST_CASE("A crash test finds a call that claims to read and changes a file") {
  const Ran ran = crash_everywhere(
      "step('a', function() process.run { 'sh', '-c', 'echo x >> ledger', reads = true } end)",
      kRealCommands);
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("has reads = true, but it changes ledger"));
}

TEST_CASE("A crash test of a recipe without a test says what it cannot detect") {
  const Folder folder;
  folder.write("r.lua", "step('a', function() end)");
  const Ran ran = run_runbook({"test", "--crash", "--cuts", "1", "r.lua"}, folder.path());
  CHECK(ran.exit == 0);
  CHECK_THAT(
      ran.out,
      ContainsSubstring("an incorrect `idempotent`, `reads` or `probe` option cannot be detected"));
}

TEST_CASE("may_ask takes a prefix or a pattern, and reports an entry that matches nothing") {
  const std::string recipe = "each('mail', { 'a' }, function() process.run { 'mail' } end)";
  for (const std::string entry : {"mail", "m*/*"}) {
    const Ran ran =
        crash_everywhere(recipe, "calls = { process = {} }, may_ask = { '" + entry + "', 'mai' }");
    INFO(ran.out << ran.err);
    CHECK(ran.exit == 0);
    CHECK_THAT(ran.out, ContainsSubstring("may_ask: \"mai\" matches no step") &&
                            !ContainsSubstring('"' + entry + '"'));
  }
}
