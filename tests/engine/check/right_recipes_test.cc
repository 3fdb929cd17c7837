// What is right: a false alarm keeps somebody from committing.

#include <algorithm>
#include <set>
#include <sstream>

#include "engine/base/fs/file.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

const std::filesystem::path kSource = SOURCE_FOLDER;

/// "string.find", "math.pi" … and the globals: what standard.lua tells of.
std::set<std::string> told_names() {
  std::set<std::string> names;
  std::istringstream lines(read_file(kSource / "engine/check/standard.lua"));
  std::vector<std::string> fields;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("--- @field ")) {
      fields.push_back(line.substr(11, line.find(' ', 11) - 11));
    } else if (line.starts_with("function ")) {
      names.insert(line.substr(9, line.find('(') - 9));
    } else if (line.ends_with(" = {}") || line.ends_with(" = ''")) {
      const std::string name = line.substr(0, line.find(' '));
      names.insert(name);
      for (const std::string& field : fields) {
        names.insert(name + "." + field);
      }
      fields.clear();
    }
  }
  return names;
}

}  // namespace

TEST_CASE("Nothing is said of the recipes, examples and test recipes here", "[check]") {
  const Ran ran = run_runbook({"check", "recipes", "examples", "tests/crash/recipes"}, kSource);
  CHECK_THAT(ran.err, !ContainsSubstring("warning"));
  CHECK(ran.out.empty());
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.err, ContainsSubstring("no problems found"));
}

TEST_CASE("Nothing is said of lines that only look wrong", "[check]") {
  const Folder folder;
  folder.write("recipe.lua", R"(
local eth, json, process = require 'eth', require 'json', require 'process'
local p = recipe { params = { key = param.secret {}, data = param.json {} } }
local chain = eth.chain { url = 'http://127.0.0.1:1', key = p.key }
-- a contract has the methods of its ABI, and what comes from outside any field
step('ask', function()
  local token = chain:contract('abi.json', '0x0')
  local seen = json.decode(process.run { 'cat', 'a.json', reads = true }.text)
  return { token:fund(1), seen.county, seen.country, seen.country, p.data.anything.at_all }
end)
-- one of two steps of a name is reached
if p.data then
  step('one way', function() end)
else
  step('one way', function() end)
end
-- a table may be asked for what it has not
local options = { name = 'a' }
if options.verbose then log 'b' end
local ok, problem = pcall(step, 'try', function() error { status = 5 } end)
if not ok and problem.status ~= 5 and not problem.transient then error(problem, 0) end
local Point = {}
Point.__index = Point
function Point.new(x) return setmetatable({ x = x }, Point) end
function Point:double() return Point.new(self.x * 2) end
output { x = Point.new(2):double().x, nodes = 1, notes = 2 }
-- options that are gathered, by position or by name; values that are there sometimes
local ssh, systemd = require 'ssh', require 'systemd'
local web = ssh.host { 'web1', sudo = true }
step('restart', function() return systemd.restart { 'web', host = web } end)
step('look', function() return systemd.status('web', { host = web }) end)
local function patient(to) to.timeout = '5s' return to end
local list = { 'ls' }
list.cwd = 'x'
step('list', function() process.run(patient(list)) end)
local template, state = require 'template', require 'state'
local values, last = {}, {}
values.html, last.key = '<p>a</p>', 7
step('write', function() state.put('last', last) return template.render('{{{html}}}', values) end)
local seen = step('find', function() if ok then return { a = 1 } end end)
if seen then log(seen.a) end
wait_until('there', function() if ok then return true end end)
)");
  const Ran ran = run_runbook({"check", "recipe.lua"}, folder.path());
  CHECK(ran.out.empty());
  CHECK(ran.exit == 0);
}

TEST_CASE("Nothing is said of libraries that act when they load, or that may be absent",
          "[check]") {
  const Folder folder;
  folder.write("lib/vault.lua", "error 'there is no vault here'\n");
  folder.write(
      "lib/site.lua",
      "local fs, process = require 'fs', require 'process'\n"
      "local M = { region = env 'REGION' or 'eu', user = process.run { 'id', reads = true } }\n"
      "M.first = M.user.text:upper()\n"
      "M.done = outcome.done(fs.exists 'a')\n"
      "return M\n");
  folder.write("recipe.lua",
               "recipe {}\n"
               "local found, vault = pcall(require, 'vault')\n"
               "step('a', function() return { require('site').region, found and vault } end)\n");
  const Ran ran = run_runbook({"check", "recipe.lua"}, folder.path());
  CHECK(ran.out.empty());
  CHECK(ran.exit == 0);
}

TEST_CASE("The check knows of Lua what the sandbox has", "[check]") {
  const Folder folder;
  std::string recipe = "step('look', function()\n";
  for (const std::string& name : told_names()) {
    recipe += "  assert(" + name + " ~= nil, '" + name + "')\n";
  }
  recipe +=
      "  for _, lib in ipairs { { 'string', string }, { 'table', table }, { 'math', math }, "
      "{ 'bit', bit }, { 'coroutine', coroutine } } do\n"
      "    for name in pairs(lib[2]) do print(lib[1] .. '.' .. name) end\n  end\nend)\n";
  folder.write("recipe.lua", recipe);
  const Ran ran = run_runbook({"run", "recipe.lua"}, folder.path());
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  const std::set<std::string> told = told_names();
  std::istringstream words(ran.err);  // what is printed is a line of the log
  std::size_t count = 0;
  for (std::string word; words >> word;) {
    if (word.find('.') != std::string::npos && word != "recipe.lua") {
      INFO(word);
      CHECK(told.contains(word));
      ++count;
    }
  }
  CHECK(count > 60);
}

TEST_CASE("The details of a caught failure of each may be read", "[check]") {
  const Folder folder;
  folder.write("recipe.lua", R"(
local ok, problem = pcall(each, 'hosts', { 'a' }, { keep_going = true }, function() fail 'down' end)
if not ok then log(#problem.detail.failures .. ' failed') end
)");
  const Ran ran = run_runbook({"check", "recipe.lua"}, folder.path());
  INFO(ran.out);
  CHECK(ran.exit == 0);
}
