// Runs that the released version has begun, and the check that it passes the tests of the unattended recipes.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { releasedCommit, releasedProgram } from '../../support/released.mjs';
import { asks, assertFiles, create, exits, failAndRepair, prepare, reuseAll } from './session.mjs';
import { testUnattendedRecipes } from './unattended.mjs';

testUnattendedRecipes(releasedProgram);

const keepsRecords = !/^(3892a13|b798ade|7fbe7c6)/.test(releasedCommit);

/** Returns a project whose step has failed in the released version, and now has `on_replay = 'ask'`. */
async function failedInRelease(t) {
  const body = `idempotent 'echo x >>calls' once 'echo x >>ledger' fs.write('n', fs.read 'n' .. '+') verify() verify 'later'`;
  const project = create(t, { files: { n: '0' }, body });
  await failAndRepair(project, {}, releasedProgram);
  return prepare(project, { body }, 'ask');
}

async function reusesRecordedAttempt(t) {
  const project = await failedInRelease(t);
  project.write('later', '');
  await reuseAll(project, await asks(project, 'repeated_change'));
  assertFiles(project, { calls: 'x', ledger: 'x', n: '0+' });
}

async function repeatsUnrecordedAttempt(t) {
  const project = await failedInRelease(t);
  assert.deepEqual((await exits(project, 1, 'resume')).warnings, []);
  assertFiles(project, { calls: 'x x', ledger: 'x', n: '0++' });
  project.write('later', '');
  await exits(project, 0, 'resume --reuse s');
  assertFiles(project, { ledger: 'x', n: '0++' });
}

if (keepsRecords) test('the records of an attempt of the released version are used', reusesRecordedAttempt);
else test('an attempt of the released version causes no conflict, and the next one is recorded', repeatsUnrecordedAttempt);

test('a step that starts after the upgrade has conflicts', async (t) => {
  const recipe = `step('old', function() verify() end)
    step('s', function() idempotent 'true' once 'true' verify 'later' end)`;
  const project = create(t, { recipe });
  await failAndRepair(project, {}, releasedProgram);
  prepare(project, { recipe }, 'ask');
  await exits(project, 1, 'resume');
  await asks(project, 'repeated_change');
});
