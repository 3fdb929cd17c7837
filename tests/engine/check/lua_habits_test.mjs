// Warnings about ordinary Lua that loses a value without an error. `--!` marks the lines that get one.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const PRELUDE = `local p = recipe { params = {
  db = param.secret { env = 'DB' }, stage = param.enum { 'dev', 'prod' }, name = param.string {}, wei = param.bigint {} } }
local fs, process = require 'fs', require 'process'`;

const RECIPES = {
  secrets: `
if p.db:find 'prod' then fail 'no' end --! string.find sees the secret's placeholder
if #p.db < 12 then fail 'short' end --! # sees
if p.db == 'changeme' then fail 'default' end --! the comparison sees
local token = step('token', function() return secret('token', { env = 'TOKEN' }) end)
log(string.sub(token, 1, 3)) --! string.sub sees
local function host(url) return url:match '@(.*)/' end --! string.match sees
log(host(p.db))
local answers = ask('pin', { pin = param.secret {}, user = param.string {} })
log(answers.pin:upper()) --! string.upper sees
log(answers.user:upper())
local function same(text) return text end
log(same(p.name):upper() .. same(p.db))
if p.db == nil or p.db == '' or #p.db == 0 then fail 'missing' end
log((('url=URL'):gsub('URL', p.db)) .. ('%s'):format(p.db) .. (p.db .. '/NAME'):gsub('NAME', 'a'))
step('compare', function() return fs.read 'url' == p.db end)`,

  reserved_names: `
step('undo', function() end) --! is a reserved name
group('database', function() step('undo', function() end) end)`,

  choices: `
if p.stage == 'production' then gate 'go' end --! is never "production"
if p.stage == 'prod' or p.name == 'production' then gate 'other' end
local function is_live(stage) return stage == 'prod' or stage == 'canary' end
log(is_live(p.stage))`,

  keyed_results: `
local results = each('a', { 'x', 'y' }, function() return { 1 } end)
for _, ok in ipairs(results) do assert(ok) end --! ipairs finds nothing
log(#results) --! # finds nothing
log(table.concat(parallel('b', { function() return 'x' end }))) --! table.concat finds nothing
for _, list in pairs(results) do log(#list + #results.x) end
local function size(t) local n = #t for _ in pairs(t) do n = n + 1 end return n end
log(size(results))`,

  dropped_values: `
local a, b = step('two', function() return 1, 2 end) --! only one value
step('full', function() return nil, 'disk is full' end) --! step "full" succeeds after this return
local function copy() return false, 'no space' end --! step "copy" succeeds
step('copy', function() return copy() end)
log('%s of %d', a, b) --! only its first argument
local function lookup() return nil, 'not found' end
if not step('lookup', function() return lookup() end) then log 'absent' end
step('asserts', function() return assert(lookup()) end)
step('text', function() return p.name:gsub('a', 'b') end)
wait_until('up', function() return false, 'not yet' end)
local ok, problem = pcall(step, 'caught', function() end)
print(ok, problem)
log { 1 }`,

  modules: `
local chain = require('eth').chain { url = 'http://127.0.0.1:1' }
local k, tf = require('kubectl').cluster {}, require('terraform').workspace {}
step('a', function() return tonumber(chain:balance(p.name)) end) --! tonumber returns nil for a bigint
log(tonumber(p.wei * 2)) --! tonumber returns nil
log(tonumber(bigint '1')) --! tonumber returns nil
log(tonumber(tostring(p.wei)) + p.wei:to_number())
step('d', function() k:get { 'configmap', 'app' } end) --! too many arguments: kubectl.get
step('e', function() tf:output 'name' end) --! takes only named options
step('f', function() k:get 'configmap/app' tf:output() process.run { 'a', 'b', 'c' } end)`,

  lost_assignments: `
local changed, queue, hosts, found, facts, first = false, { 'a' }, { { name = 'a' } }, {}, {}
local function add(list, item) list[#list + 1] = item end --! outer variable "found"
local function learn(into) into.port = 80 end --! outer variable "facts"
each('a', hosts, { key = 'name' }, function(host)
  changed = changed or fs.write('a', 'b').changed --! outer variable "changed"
  first = first or host.name --! outer variable "first"
  table.remove(queue) --! outer variable "queue"
  host.ip = '10.0.0.1' --! outer variable "hosts"
  host.scratch = 1
  add(found, host.scratch)
  learn(facts)
end)
for _, host in ipairs(hosts) do log(host.name .. host.ip) end
print(changed, first, queue[1], #found, facts.port)`,

  kept_assignments: `
local options, cache, client, count = { name = 'a' }, {}, {}, 0
local function port(given) given.port = given.port or 80 return given.port end
local function read(known, name) if not known[name] then known[name] = fs.read(name) end return known[name] end
local function token(self) if self.token then return self.token end self.token = fs.read 't' return self.token end
local function add(list) table.insert(list, 1) return list end
local function work() return add { port(options), read(cache, 'a'), token(client) } end
log(#step('a', work) + #step('b', work) .. options.name)
step('swap', function() local old = options.name options.name = 'b' work() options.name = old end)
log(options.name)
step('c', function() count = count + 1 end) -- runbook: ignore
log(count)`,
};

test('exactly the marked lines get a finding', async (t) => {
  const project = new Project(t);
  const expected = new Map();
  for (const [name, body] of Object.entries(RECIPES)) {
    project.write(`${name}.lua`, PRELUDE + body);
    (PRELUDE + body).split('\n').forEach((line, index) => {
      if (line.includes('--! ')) expected.set(`${name}.lua:${index + 1}`, line.split('--! ')[1]);
    });
  }
  const output = await project.exits(3, 'check', ...Object.keys(RECIPES).map((name) => `${name}.lua`));
  const found = new Map([...output.matchAll(/^(\S+:\d+):\d+: (?:warning:|RB0209) (.*)$/gm)].map((match) => match.slice(1)));
  assert.deepEqual([...found.keys()].sort(), [...expected.keys()].sort());
  for (const [place, text] of expected) assert.ok(found.get(place).includes(text), `${place}: ${found.get(place)}`);
});

test('a command line with shell syntax is not split into arguments', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `${PRELUDE}\nstep('a', function() process.run 'echo port=81 > app.conf' process.run 'ls -l' end)`);
  assert.match(await project.exits(3, 'check', 'r.lua'), /did you mean process\.sh\?\n.*did you mean \{ "ls", "-l" \}/);
});

test('the analysis ends if a callback may be the function that calls it', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "local f = string.gsub f = function(x) f = x end string.gsub('a', 'b', f)");
  await project.exits(0, 'check', 'r.lua');
});

test('the step option inputs is rejected with its line and the available options', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "step('a', { inputs = 'v1' }, function() require('fs').write('done', '') end)");
  assert.match(await project.exits(3, 'check', 'r.lua'), /r\.lua:1:13: RB0307 step has no option "inputs"; available: .*on_replay/);
  assert.match(await project.exits(3, 'run', 'r.lua'), /RB0307 step has no option "inputs"; available: /s);
  assert.ok(!project.exists('done'));
});
