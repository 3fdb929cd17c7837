// Runs that a released version has begun, and the check that it passes the tests of the unattended recipes.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { recentPrograms } from '../../support/released.mjs';
import { asks, assertFiles, create, exits, failAndRepair, prepare, reuseAll } from './session.mjs';
import { testUnattendedRecipes } from './unattended.mjs';

const keepsRecords = (commit) => !/^(3892a13|b798ade|7fbe7c6)/.test(commit);

/** Returns a project whose step has failed in the released version, and now has `on_replay = 'ask'`. */
async function failedInRelease(t, program) {
  const body = `idempotent 'echo x >>calls' once 'echo x >>ledger' fs.write('n', fs.read 'n' .. '+') verify() verify 'later'`;
  const project = create(t, { files: { n: '0' }, body });
  await failAndRepair(project, {}, program);
  return prepare(project, { body }, 'ask');
}

async function reusesRecordedAttempt(t, program) {
  const project = await failedInRelease(t, program);
  project.write('later', '');
  await reuseAll(project, await asks(project, 'repeated_change'));
  assertFiles(project, { calls: 'x', ledger: 'x', n: '0+' });
}

async function repeatsUnrecordedAttempt(t, program) {
  const project = await failedInRelease(t, program);
  assert.deepEqual((await exits(project, 1, 'resume')).warnings, []);
  assertFiles(project, { calls: 'x x', ledger: 'x', n: '0++' });
  project.write('later', '');
  await exits(project, 0, 'resume --reuse s');
  assertFiles(project, { ledger: 'x', n: '0++' });
}

async function findsConflictInNewStep(t, program) {
  const recipe = `step('old', function() verify() end)
    step('s', function() idempotent 'true' once 'true' verify 'later' end)`;
  const project = create(t, { recipe });
  await failAndRepair(project, {}, program);
  prepare(project, { recipe }, 'ask');
  await exits(project, 1, 'resume');
  await asks(project, 'repeated_change');
}

for (const [commit, program] of Object.entries(recentPrograms)) {
  describe(`release ${commit}`, () => {
    testUnattendedRecipes(program);
    if (keepsRecords(commit)) test('the records of its attempt are used', (t) => reusesRecordedAttempt(t, program));
    else test('its attempt causes no conflict, and the next one is recorded', (t) => repeatsUnrecordedAttempt(t, program));
    test('a step that starts after the upgrade has conflicts', (t) => findsConflictInNewStep(t, program));
  });
}
