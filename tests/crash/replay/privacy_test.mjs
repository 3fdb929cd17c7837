// What a step has read is kept only in a private file, and only for as long as it is needed.
import assert from 'node:assert/strict';
import { appendFileSync, statSync } from 'node:fs';
import { test } from 'node:test';

import { PRIVATE, PRIVATE_STEP, SECRET } from './private_data.mjs';
import { asks, assertFiles, create, exits, failAndRepair, filesUnder, reuseAll } from './session.mjs';

// The run outlasts the step.
const BEFORE_GATE = { ...PRIVATE_STEP, recipe: `${PRIVATE_STEP.recipe} gate 'go'` };

const isRecord = (path) => path.includes('/attempts/');
const records = (project) => filesUnder(project, '.runbook').filter(isRecord);
const holding = (project, pattern) => filesUnder(project, '.runbook').filter((path) => project.read(path).match(pattern));

test('during a question only private files hold what was read, and no file holds a secret', async (t) => {
  const project = create(t, BEFORE_GATE);
  await failAndRepair(project);
  const question = await asks(project, 'changed_read');
  assert.match(question.report, PRIVATE);
  assert.ok(!question.report.includes(SECRET), question.report);
  assert.doesNotMatch(JSON.stringify(question.events), PRIVATE);
  assert.ok(holding(project, PRIVATE).some(isRecord));
  assert.deepEqual(holding(project, PRIVATE).filter((path) => !isRecord(path) && !path.endsWith('/conflicts.json')), []);
  assert.deepEqual(holding(project, SECRET), []);
  for (const path of holding(project, PRIVATE)) assert.equal(statSync(project.path(path)).mode & 0o777, 0o600);

  await asks(project, 'repeated_change', 'resume --reuse s');
  await exits(project, 10, 'resume --reuse s');
  assertFiles(project, { restored: `private-file ${SECRET}` });
  assert.deepEqual(holding(project, PRIVATE), []);
});

test('after --repeat, no event holds content, and the records go when the step finishes', async (t) => {
  const project = create(t, BEFORE_GATE);
  await failAndRepair(project);
  const { events, report } = await exits(project, 10, 'resume --repeat s');
  assert.ok(!report.includes(SECRET), report);
  assert.doesNotMatch(JSON.stringify(events), PRIVATE);
  assert.deepEqual(holding(project, PRIVATE), []);
});

test('notifications name the call of a question, without its content', async (t) => {
  const project = create(t, PRIVATE_STEP);
  const notify = [{ command: ['sh', '-c', 'cat >message'], on: ['unknown'] }];
  project.write('runbook.yaml', JSON.stringify({ version: 1, profiles: { prod: { notify } } }));
  await exits(project, 1, 'run a.lua --profile prod');
  project.write('online', '');
  await exits(project, 11, 'resume');
  assert.match(project.read('message'), /fs\.read at a\.lua/);
  assert.doesNotMatch(project.read('message'), PRIVATE);
});

test('the output of a read command does not reach the database', async (t) => {
  const project = create(t, { files: PRIVATE_STEP.files, body: `query 'cat input' idempotent ': >input' verify()` });
  await failAndRepair(project);
  assert.match((await asks(project, 'changed_read')).report, PRIVATE);
  assert.deepEqual(holding(project, PRIVATE).filter((path) => path.includes('state.db')), []);
});

for (const [name, body] of [['only reads', `fs.read 'input' verify()`], ['makes one call', 'finish()']]) {
  test(`a step that ${name} has no private file`, async (t) => {
    const project = create(t, { files: PRIVATE_STEP.files, body });
    await exits(project, 1, 'run a.lua');
    assert.deepEqual(records(project), []);
  });
}

test('an incomplete write at the end of the private file loses no earlier record', async (t) => {
  const project = create(t, PRIVATE_STEP);
  await failAndRepair(project);
  for (const path of records(project)) appendFileSync(project.path(path), project.read(path).slice(0, 5));
  await reuseAll(project, await asks(project, 'changed_read'));
  assertFiles(project, { restored: `private-file ${SECRET}` });
});
