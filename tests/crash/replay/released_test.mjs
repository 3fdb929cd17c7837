// Runs that the released version has begun, and the check that it passes the tests of the unattended recipes.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { releasedProgram } from '../../support/released.mjs';
import { asks, assertFiles, create, exits, failAndRepair, prepare } from './session.mjs';
import { testUnattendedRecipes } from './unattended.mjs';

testUnattendedRecipes(releasedProgram);

test('an attempt of the released version causes no conflict, and the next one is recorded', async (t) => {
  const body = `idempotent 'echo x >>calls' once 'echo x >>ledger' fs.write('n', fs.read 'n' .. '+') verify() verify 'later'`;
  const project = create(t, { files: { n: '0' }, body });
  await failAndRepair(project, {}, releasedProgram);
  prepare(project, { body }, 'ask');
  assert.deepEqual((await exits(project, 1, 'resume')).warnings, []);
  assertFiles(project, { calls: 'x x', ledger: 'x', n: '0++' });
  project.write('later', '');
  await exits(project, 0, 'resume --reuse s');
  assertFiles(project, { ledger: 'x', n: '0++' });
});

test('a step that starts after the upgrade has conflicts', async (t) => {
  const recipe = `step('old', function() verify() end)
    step('s', function() idempotent 'true' once 'true' verify 'later' end)`;
  const project = create(t, { recipe });
  await failAndRepair(project, {}, releasedProgram);
  prepare(project, { recipe }, 'ask');
  await exits(project, 1, 'resume');
  await asks(project, 'repeated_change');
});
