// --repeat must not revert work that the step has finished after the answer.
import assert from 'node:assert/strict';

import { sampledTest as test } from '../../support/share.mjs';
import { asks, assertFiles, create, exits, failAndRepair } from './session.mjs';

const CONFLICT = "idempotent 'mkdir -p out' once 'true'";
const RESET = "idempotent 'echo header >conf'";
const APPEND = "once 'echo entry >>conf'";
// Unlike a query, a side effect starts only after the preceding call's result is durable.
const KILL = "idempotent 'if mkdir killed; then kill -9 $PPID; fi'";

async function asked(t, rest) {
  const project = create(t, { body: `${CONFLICT} ${rest}` });
  await failAndRepair(project);
  await asks(project, 'repeated_change');
  return project;
}

async function killed(t, answer, work) {
  const project = await asked(t, `verify() ${RESET} ${work} ${KILL}`);
  await exits(project, null, `resume --${answer} s`);
  return project;
}

for (const [name, work] of [['call', APPEND], ['nested step', `step('inner', function() ${APPEND} end)`]]) {
  test(`--repeat ends with a newly finished ${name}`, async (t) => {
    const project = await killed(t, 'repeat', work);
    await asks(project, 'repeated_change');
    await exits(project, 0, 'resume --reuse s');
    assertFiles(project, { conf: 'header entry' });
  });
}

test('--reuse outlasts newly finished work', async (t) => {
  const project = await killed(t, 'reuse', APPEND);
  await exits(project, 0, 'resume');
  assertFiles(project, { conf: 'header entry' });
});

test('--repeat outlasts the question of a nested step', async (t) => {
  const project = await asked(t, `step('inner', function() ${CONFLICT} verify() end)`);
  assert.equal((await asks(project, 'repeated_change', 'resume --repeat s')).error.path, 's/inner');
  await exits(project, 0, 'resume --repeat s/inner');
});
