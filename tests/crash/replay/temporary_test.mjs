// The path of fs.temp in a new attempt. corrections_test.mjs has more cases.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { asks, assertFiles, create, exits, failAndRepair, reuseAll } from './session.mjs';

const NOTE = `idempotent('echo ' .. fs.temp() .. ' >>paths')`;

function assertSamePaths(project, count) {
  const paths = project.lines('paths');
  assert.deepEqual(paths, Array(count).fill(paths[0]));
}

test('a resume keeps the path, because an answer may skip a call that has used it', async (t) => {
  const project = create(t, { body: `${NOTE} verify()` });
  await failAndRepair(project);
  await exits(project, 0, 'resume');
  assertSamePaths(project, 2);
});

test('a retry keeps the path', async (t) => {
  const body = `${NOTE} query 'test $(wc -l <paths) = 3'`;
  const project = create(t, { body, options: `retry = { attempts = 3, initial = '1ms', on = { 'RB0612' } }` });
  await exits(project, 0, 'run a.lua');
  assertSamePaths(project, 3);
});

test('the directory of the second attempt is kept once a finished command has filled it', async (t) => {
  const body = `local dir = fs.temp() idempotent 'true' verify()
    once('echo x >>ledger; echo built >' .. dir .. '/f') verify 'later' fs.copy(dir .. '/f', 'out')`;
  const project = create(t, { body });
  await failAndRepair(project);
  await exits(project, 1, 'resume');
  project.write('later', '');
  await reuseAll(project, await asks(project, 'repeated_change'));
  assertFiles(project, { ledger: 'x', out: 'built' });
});

test(`with on_replay = 'reuse', the path stays that of a skipped command`, async (t) => {
  const body = `local dir = fs.temp() idempotent('echo ' .. dir .. ' >registered') once 'true' verify()
    query('grep -x ' .. dir .. ' registered')`;
  const project = create(t, { body }, 'reuse');
  await failAndRepair(project);
  await exits(project, 0, 'resume');
});
