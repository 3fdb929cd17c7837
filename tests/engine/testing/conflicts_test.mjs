// Conflicts and operator decisions in `runbook test`. Crash point N is the moment after the run's Nth side effect.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

const APPEND = "fs.write('v', fs.read 'v' .. '2')";

/** Runs a test of `recipe`. `options` are those of test.run, and `rest` continues the test. */
function runTest(t, { recipe, options = '', rest = '' }, ...flags) {
  const project = new Project(t);
  project.write('r.lua', `local fs, process = require 'fs', require 'process'\n${recipe}`);
  project.write('r_test.lua', `local test = require 'test'
test('t', function()
  local run = test.run('r.lua', { files = { v = '1' }, calls = { process = test.real }, ${options} })
  ${rest}
end)`);
  return project.runbook('test', ...flags);
}

test("a change that on_replay = 'repeat' doubles fails the test", async (t) => {
  const recipe = `step('s', { on_replay = 'repeat' }, function() fs.write('other', '') ${APPEND} end)`;
  const { code, output } = await runTest(t, { recipe }, '--crash', '--cut', '2');
  assert.equal(code, 1, output);
  assert.match(output, /files\.v: expected[^]*in step "s": 2 times instead of 1[^]*--cut 2/);
  assert.doesNotMatch(output, /idempotent/);
});

test('a different result of the interrupted step is printed', async (t) => {
  const recipe = "step('s', function() return process.sh { 'test -e a && echo kept || { touch a; echo made; }', idempotent = true }.text end)";
  const { code, output } = await runTest(t, { recipe }, '--crash', '--cut', '1');
  assert.equal(code, 0, output);
  assert.match(output, /warning: steps\.s\.result: expected "made", found "kept"/);
});

for (const [answer, body] of Object.entries({ reuse: APPEND, repeat: "if not fs.exists 'a' then fs.write('a', '') end" })) {
  test(`the simulated operator finds that --${answer} is the answer`, async (t) => {
    const recipe = `step('s', function() ${body} end)`;
    const { code, stdout, output } = await runTest(t, { recipe }, '--crash', '--cut', '1', '-o', 'json');
    assert.equal(code, 0, output);
    const found = JSON.parse(stdout).result.conflicts.map((one) => [one.kind, one.step, one.cut, one.answer]);
    assert.deepEqual(found, [['changed_read', 's', 1, answer]]);
  });
}

test('may_ask settles real commands, also equal ones, with their results', async (t) => {
  const recipe = `local function pay() return process.sh('echo x >> ledger; wc -l < ledger').text end
output { counts = step('s', function() return { pay(), pay() } end) }`;
  const allowed = await runTest(t, { recipe, options: "may_ask = { 's' }" }, '--crash', '--cuts', 'all');
  assert.equal(allowed.code, 0, allowed.output);
  assert.doesNotMatch(allowed.output, /warning/);
  const { code, output } = await runTest(t, { recipe }, '--crash', '--cut', '1');
  assert.equal(code, 1, output);
  assert.match(output, /an operator must decide/);
});

for (const [answer, content] of Object.entries({ reuse: '12', repeat: '122' })) {
  test(`a test sees a conflict and resumes with ${answer}`, async (t) => {
    const { code, output } = await runTest(t, {
      recipe: `step('s', function() ${APPEND} process.sh { 'test -e online', reads = true } end)`,
      rest: `test.equal(run.conflicts, {})
  run:resume { files = { online = '' } }
  test.equal({ run.exit, #run.conflicts, run.conflicts[1].call, run.conflicts[1].asked }, { 11, 1, 'fs.read at r.lua:2', true })
  run:resume { ['${answer}'] = 's' }
  test.equal({ run.status, require('fs').read(run.folder .. '/v') }, { 'ok', '${content}' })`,
    });
    assert.equal(code, 0, output);
  });
}
