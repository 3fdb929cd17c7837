// What a test can say of the world: who answers a call, what people say, how a run ends.
#include <string>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// The tests of one recipe, ship.lua; all are to pass.
void check_tests(const std::string& recipe, const std::string& tests,
                 const std::vector<std::string>& options = {}) {
  const Folder folder;
  std::filesystem::create_directory(folder.path() / "lib");
  folder.write("lib/parcel.lua",
               "--- Parcels.\n"
               "--- @class parcel\n"
               "local M = {}\n"
               "--- Sends a box.\n"
               "--- Effect: once\n"
               "--- @param box string\n"
               "--- @return integer\n"
               "function M.send(box)\n"
               "  return tonumber(require('process').run({ 'parcel', box }).text)\n"
               "end\n"
               "return M\n");
  folder.write("ship.lua", recipe);
  folder.write("ship_test.lua",
               "local test = require 'test'\n"
               "local function ship(options) return test.run('ship.lua', options) end\n" +
                   tests);
  std::vector<std::string> arguments = {"test"};
  arguments.insert(arguments.end(), options.begin(), options.end());
  const Ran ran = run_runbook(arguments, folder.path());
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
}

}  // namespace

TEST_CASE("A test answers the methods of a handle as the recipe writes them") {
  check_tests(
      "local cluster = require('helm').cluster { context = 'test' }\n"
      "local jobs = require('nomad').cluster { address = 'http://nomad.test' }\n"
      "local infra = require('terraform').workspace {}\n"
      "output { helm = step('a', function() return cluster:upgrade { 'web', 'charts/web' } "
      "end).revision,\n"
      "  nomad = step('b', function() return jobs:run_job 'web.hcl' end).version,\n"
      "  terraform = step('c', function() return infra:output().address end) }\n",
      "test('it is shipped', function()\n"
      "  local run = ship { calls = { ['cluster:upgrade'] = { revision = 2 },\n"
      "    ['jobs:run_job'] = { version = 4 }, ['terraform.output'] = { address = '192.0.2.7' } } "
      "}\n"
      "  test.equal(run.outputs, { helm = 2, nomad = 4, terraform = '192.0.2.7' })\n"
      "end)\n");
}

TEST_CASE("A test answers a module of the project by its functions, or by its commands") {
  check_tests(
      "output { number = step('send', function() return require('parcel').send 'tea' end) }\n",
      "test('by its function', function()\n"
      "  test.equal(ship({ calls = { ['parcel.send'] = 7 } }).outputs.number, 7)\n"
      "end)\n"
      "test('by its command', function()\n"
      "  test.equal(ship({ calls = { process = { stdout = '8\\n' } } }).outputs.number, 8)\n"
      "end)\n");
}

TEST_CASE("A test says no to a gate, and speaks for whoever is asked") {
  check_tests("output { by = gate('go live', { by = { 'ada', '@ops' } }).by }\n",
              "test('yes', function()\n"
              "  assert(ship({ answers = { ['go live'] = true } }).outputs.by:find '^ada@')\n"
              "end)\n"
              "test('no', function()\n"
              "  local run = ship { answers = { ['go live'] = false } }\n"
              "  test.equal({ run.status, run.error.code }, { 'failed', 'RB1218' })\n"
              "  test.equal(run:resume({ answers = { ['go live'] = true } }).status, 'ok')\n"
              "end)\n");
}

TEST_CASE("A tested run is cancelled and undone") {
  check_tests(
      "local process = require 'process'\n"
      "step('add', { undo = function() process.run { 'userdel' } end },\n"
      "  function() process.run { 'useradd' } end)\n"
      "finally(function() process.run { 'clean' } end)\n"
      "gate 'go on'\n",
      "local function said(run)\n"
      "  local words = {}\n"
      "  for index, call in ipairs(run.calls) do words[index] = call.options.argv[1] end\n"
      "  return { run.status, table.concat(words, ' ') }\n"
      "end\n"
      "test('cancelled', function()\n"
      "  test.equal(said(ship({ calls = { process = {} } }):cancel()), { 'cancelled', 'useradd "
      "clean' })\n"
      "end)\n"
      "test('undone', function()\n"
      "  local run = ship { calls = { process = {} }, answers = { ['go on'] = true } }\n"
      "  test.equal(said(run:undo()), { 'undone', 'useradd clean userdel' })\n"
      "end)\n");
}

TEST_CASE("A test changes the world right before a call that is made for real") {
  check_tests(
      "output { text = step('look', function()\n"
      "  return require('process').run({ 'cat', 'news', reads = true }).text\n"
      "end) }\n",
      "test('it is read as it is then', function()\n"
      "  local run = ship { calls = { process = test.real(function(call)\n"
      "    require('fs').write(call.folder .. '/news', 'late')\n"
      "  end) } }\n"
      "  test.equal(run.outputs.text, 'late')\n"
      "end)\n");
}

TEST_CASE("A function in Lua that is made for real makes its calls, also through crashes") {
  check_tests(
      "local fs, git, process = require 'fs', require 'git', require 'process'\n"
      "step('write', function() fs.write('note', 'text') process.run { 'true', idempotent = true } "
      "end)\n"
      "output { length = #step('keep', function() return git.commit('Note').commit end) }\n",
      "test('it is kept', function()\n"
      "  local run = ship { may_differ = { 'files' }, calls = { process = {},\n"
      "    ['git.commit'] = test.real(function(call)\n"
      "      require('process').run { 'git', 'init', '--quiet', call.folder, idempotent = true }\n"
      "    end) }, env = {\n"
      "    GIT_AUTHOR_NAME = 'Ada', GIT_AUTHOR_EMAIL = 'ada@example.org',\n"
      "    GIT_COMMITTER_NAME = 'Ada', GIT_COMMITTER_EMAIL = 'ada@example.org' } }\n"
      "  test.equal(run.outputs.length, 40)\n"
      "end)\n",
      {"--crash", "--cuts", "12"});
}

TEST_CASE("A recipe that does something about its failure passes --crash") {
  const std::string recipe =
      "local process = require 'process'\n"
      "on_fail(function() process.run { 'mail', situation().failure.message, idempotent = true } "
      "end)\n"
      "step('build', function() process.run { 'make', idempotent = true } end)\n";
  check_tests(recipe,
              "test('it fails', function()\n"
              "  local run = ship { calls = { process = function(call)\n"
              "    return { code = call.argv[1] == 'make' and 2 or 0 }\n"
              "  end } }\n"
              "  test.equal(run.status, 'failed')\n"
              "  test.equal(run:resume({ calls = { process = {} } }).status, 'ok')\n"
              "end)\n",
              {"--crash", "--cuts", "all"});
}
