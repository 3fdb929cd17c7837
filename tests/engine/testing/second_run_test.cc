// Tests of two runs in one project: `after`.
#include <string>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Tells what it finds of earlier runs, and leaves something for the next.
constexpr const char* kDeploy = R"lua(
local p = recipe { params = { tag = param.string {} } }
local fs, process, state = require 'fs', require 'process', require 'state'
local cluster = require('kubectl').cluster { context = 'test' }
local name = 'configmap/web'
local before = step('look', function()
  return {
    tag = state.get 'tag', file = fs.exists 'tag' and fs.read 'tag' or nil,
    cluster = cluster:list('configmaps')[1] and cluster:get(name).data.tag or nil,
  }
end)
step('deploy', function()
  cluster:apply { objects = { { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'web' }, data = { tag = p.tag } } } }
end)
step('write', function()
  fs.write('tag', p.tag)
  fs.write('next.json', '{ "tag": "from a file" }')
  state.put('tag', p.tag)
end)
step('tell', function() process.run { 'mail', p.tag, env 'WHO', idempotent = true } end)
output(before)
)lua";

Ran run_tests(const std::string& tests, const std::vector<std::string>& options = {}) {
  const Folder folder;
  folder.write("deploy.lua", kDeploy);
  folder.write("mail.lua",
               "step('mail', function() require('process').run { 'mail', 'ada' } end)\n");
  folder.write("deploy_test.lua",
               "local test = require 'test'\n"
               "local function first(process)\n"
               "  return test.run('deploy.lua', { params = { tag = 'v1' }, env = { WHO = 'ada' },\n"
               "    calls = { test.cluster {}, process = process or {} } })\n"
               "end\n" +
                   tests);
  std::vector<std::string> arguments = {"test"};
  arguments.insert(arguments.end(), options.begin(), options.end());
  return run_runbook(arguments, folder.path());
}

}  // namespace

TEST_CASE("A run finds what the run before it has left, and who answered that") {
  const Ran ran = run_tests(R"lua(
test('an update', function()
  local one = first()
  local two = test.run('deploy.lua', { after = one, params = { tag = 'v2' } })
  test.equal(two.outputs, { tag = 'v1', file = 'v1', cluster = 'v1' })
  test.equal({ #two.calls > 0, two.folder }, { true, one.folder })
  local three = test.run('deploy.lua', { after = two, params_file = 'next.json', calls = { process = { code = 1 } } })
  test.equal({ three.outputs, three.error.code }, { {}, 'RB0612' })
  test.equal(three:resume({ calls = {} }).outputs.cluster, 'v2')
  test.equal(three.calls[#three.calls].options.argv, { 'mail', 'from a file', 'ada' })
end)
)lua");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
}

TEST_CASE("An unfinished run is in the way of the next one, as on the command line") {
  const Ran ran = run_tests(R"lua(
test('it is refused', function()
  test.run('deploy.lua', { after = first { code = 1 }, params = { tag = 'v2' } })
end)
test('it begins afresh', function()
  local one = first { code = 1 }
  test.run('deploy.lua', { after = one, fresh = true, params = { tag = 'v2' }, calls = { process = {} } })
  test.equal(one:resume({ calls = { test.cluster {}, process = {} } }).outputs, {})
end)
)lua");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("an unfinished run of this recipe exists") &&
                          ContainsSubstring("fresh = true") &&
                          ContainsSubstring("1 passed, 1 failed"));
}

TEST_CASE("A run comes after one that there is") {
  const Ran ran = run_tests(R"lua(
local kept
test('this one', function() kept = first() end)
test('its name', function() test.run('deploy.lua', { after = 'deploy.lua' }) end)
test('one of another test', function()
  test.run('deploy.lua', { after = kept })
end)
)lua",
                            {"--jobs", "1"});
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out,
             ContainsSubstring("the `after` option must be a run returned by test.run") &&
                 ContainsSubstring("`after` option no longer exists, because its test has ended"));
}

TEST_CASE("A crash test kills the second run, and makes the first anew for it") {
  // Killed in the first, only a person could say whether the mail went out.
  const std::string tests = R"lua(
local function mailed()
  return test.run('mail.lua', { env = { WHO = 'ada' }, calls = { test.cluster {}, process = {} } })
end
test('the first alone', function() mailed() end)
test('an update', function()
  test.run('deploy.lua', { after = mailed(), params = { tag = 'v2' } })
end)
)lua";
  const Ran ran = run_tests(tests, {"--crash", "--cuts", "15"});
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.out, ContainsSubstring("FAILED  deploy_test.lua: the first alone") &&
                          ContainsSubstring("an operator must decide") &&
                          ContainsSubstring("ok      deploy_test.lua: an update"));
}
