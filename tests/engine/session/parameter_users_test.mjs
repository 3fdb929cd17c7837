// A changed parameter is blamed only on the steps that have read it.
import assert from 'node:assert/strict';
import { describe } from 'node:test';

import { CHECKOUTS, test, testIn } from '../../support/resume_place.mjs';
import { InputProject } from '../files/inputs/project.mjs';

const PARAMS = "params = { name = param.string { default = 'a' }, amount = param.integer { default = 1 } }";
const HELPERS = `local function put(text) process.sh('echo ' .. text .. ' >>live') end
local function deploy(q) local options = { 'x' } options.name = q.name put(options.name) end
local function fund(q) put(q.amount) end`;
const step = (name, body) => `step('${name}', function() ${body} end)`;

async function failed(t, steps, params = PARAMS) {
  const project = new InputProject(t, `${HELPERS}\n${steps}\nstep('check', verify)`, { 'lib/other.lua': "return { name = 'b' }" }, params);
  project.write('r.lua', `local p = ${project.read('r.lua')}`);
  return project.failAndCorrect({});
}

/** Returns the steps that the lines which match `pattern` name. */
function named(output, pattern) {
  const lines = output.split('\n').filter((line) => pattern.test(line)).map((line) => line.replace(/(That work is kept|A rerun).*/, ''));
  return [...new Set(lines.join().match(/(?<=")[a-z/]+(?=")/g))];
}

const CASES = {
  'a helper that reads another one': [step('deploy', 'deploy(p)'), []],
  'a table that contains them': [`local c = { p = p } local function go(c) deploy(c.p) end ${step('deploy', 'go(c)')}`, []],
  'a setup that reads another one': [`local function name(q) return q.name end local n = setup(function() return name(p) end) ${step('deploy', 'put(n)')}`, []],
  'a setup with a library that was never loaded': [`local n = setup(function() return p.name or require('other').name end) ${step('deploy', 'put(n)')}`, []],
  'a step that cannot be evaluated, but precedes every read': [`if attach('r.lua').size > 0 then ${step('deploy', 'deploy(p)')} end`, []],
  'a helper with a local counter': [`local function count(q) local n = 0 local function add() n = n + 1 end add() return q.name .. n end
    ${step('fund', 'fund(p)')} ${step('after', 'put(count(p))')}`, ['fund']],
  'a wait': ["local function name(q) return q.name end wait_until('ready', function() return name(p) end)", []],
  'one of three steps': [step('before', 'deploy(p)') + step('fund', 'fund(p)') + step('after', 'deploy(p)'), ['fund']],
  'one of the concurrent items': ["each('all', { 'a', 'b', 'c' }, { jobs = 3 }, function(k) put(k); (k == 'b' and fund or deploy)(p) end)", ['all/b']],
  'a nested step': [step('outer', step('inner', 'fund(p)')), ['outer']],
  'a computed name': [step('fund', "for _, k in ipairs { 'amount' } do put(p[k]) end"), ['fund']],
  'a derived value': [`local twice = p.amount * 2 ${step('fund', 'deploy(p) put(twice)')}`, ['fund']],
  'a setup that reads it': [`local function amount(q) return q.amount end local n = setup(function() return amount(p) end) ${step('fund', 'put(n)')}`, ['fund']],
  'pairs': [step('list', 'for k in pairs(p) do put(k) end') + step('deploy', 'deploy(p)'), ['list']],
  'encoding': [step('encode', "fs.write('live', require('json').encode(p))") + step('deploy', 'deploy(p)'), ['encode']],
  'a result': [step('copy', 'deploy(p) return p'), ['copy']],
  'inheritance': [`local c = setmetatable({}, { __index = p }) ${step('fund', 'fund(c)')}`, ['fund']],
  'a cached value': [`local cached local function amount(q) cached = cached or q.amount return cached end
    ${step('first', 'put(amount(p))')} ${step('second', 'put(amount(p))')}`, ['first', 'second']],
  'a cached entry': [`local cache = {} local function get(q, k) cache[k] = cache[k] or q[k] return cache[k] end
    ${step('first', "put(get(p, 'amount'))")} ${step('second', "put(get(p, 'amount'))")}`, ['first', 'second']],
  'a cached field': [`local c = { p = p } function c:amount() self.n = self.n or self.p.amount return self.n end
    ${step('first', 'put(c:amount())')} ${step('second', 'put(c:amount())')}`, ['first', 'second']],
};

describe('the stop and the later warning name the same steps', { concurrency: 2 }, () => {
  for (const [name, [steps, users]] of Object.entries(CASES)) {
    testIn(CHECKOUTS, name, async (t) => {
      const project = await failed(t, steps);
      assert.deepEqual(named(await project.exits(12, 'resume', '-p', 'amount=2'), /old value/), users);
      assert.deepEqual(named(await project.exits(0, 'resume', '-p', 'amount=2', '--may-change', 'amount'), /has changed since/), users);
    });
  }
});

test('a step that cannot be evaluated may have a derived value', async (t) => {
  const project = await failed(t, `local n = p.amount if attach('r.lua').size > 0 then ${step('fund', 'put(n)')} end`);
  assert.deepEqual(named(await project.exits(12, 'resume', '-p', 'amount=2'), /old value/), ['fund']);
});

test('items that read the same parameters share one record', async (t) => {
  const project = await failed(t, "local keys = {} for i = 1, 50 do keys[i] = 'k' .. i end each('all', keys, { jobs = 50 }, function() return p.name end)");
  const dump = await project.sh(`python3 -c "import sqlite3; print(list(sqlite3.connect('.runbook/state.db').execute('SELECT * FROM event')))"`);
  assert.equal(dump.match(/step values/g).length, 1);
});

test('a big integer is shown as a number', async (t) => {
  const project = await failed(t, step('fund', 'put(tostring(p.wei))'), "params = { wei = param.bigint { default = '50000000000000000000' } }");
  assert.match(await project.exits(12, 'resume', '-p', 'wei=60000000000000000000'), /wei was 50000000000000000000 when the run was started, but is now 60000000000000000000/);
});
