// `runbook test RECIPE`, for a recipe without a test file.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const PREFLIGHT = `step('preflight', function()
  if sh { 'echo primary', reads = true }.text ~= 'primary' then fail 'this is a standby' end
end)`;
const COPY = `step('copy', function() sh { 'cp a b', idempotent = true } end)`;
const GATES = `gate('first', { by = '@ops', self_approval = false }) manual 'second' gate 'third'`;
const MODES = [[], ['--crash', '--cuts', '1'], ['--plan']];

function tested(t, steps, exit, flags = []) {
  const project = new Project(t);
  project.write('r.lua', `local sh = require('process').sh\n${steps}`);
  return project.exits(exit, 'test', ...flags, 'r.lua');
}

for (const flags of MODES) {
  test(`an early end fails the test: test ${flags.join(' ')}`, async (t) => {
    const output = await tested(t, PREFLIGHT + COPY, 1, flags);
    assert.match(output, /ended early \(failed\) in step "preflight"/);
    assert.match(output, /RB1212 this is a standby/);
    assert.match(output, /\['process\.sh'\] = .*echo primary/);
  });

  test(`the run continues after gates: test ${flags.join(' ')}`, async (t) => {
    assert.doesNotMatch(await tested(t, GATES + COPY, 0, flags), /ended early/);
  });
}

test('a failure after a gate is found', async (t) => {
  assert.match(await tested(t, GATES + PREFLIGHT, 1), /in step "preflight"/);
});

test('a question that is not answered is named', async (t) => {
  assert.match(await tested(t, `ask('size', { count = param.integer {} })`, 1), /answers = { \["size"\] = { FIELD = VALUE } }/);
  assert.match(await tested(t, `manual('order', { ask = { id = param.string {} } })`, 1), /answers = { \["order"\] = { FIELD = VALUE } }/);
});

test('a run that reaches the end passes', async (t) => {
  assert.match(await tested(t, COPY, 0), /^ok +r\.lua: all calls succeed \(.*\)\n1 passed/);
});
