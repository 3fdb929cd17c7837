// Runs that the last release has begun, without a header.
import { test } from 'node:test';

import { releasedProgram } from '../../support/released.mjs';
import { asks, assertFiles, create, exits, failAndRepair, reuseAll } from './session.mjs';

test('the records of an attempt of the release are used', async (t) => {
  const body = `idempotent 'echo x >>calls' once 'echo x >>ledger' fs.write('n', fs.read 'n' .. '+') verify()`;
  const project = create(t, { files: { n: '0' }, body });
  await failAndRepair(project, {}, releasedProgram);
  await reuseAll(project, await asks(project, 'repeated_change'));
  assertFiles(project, { calls: 'x', ledger: 'x', n: '0+' });
});

test('a step that starts after the upgrade has conflicts', async (t) => {
  const recipe = `step('old', function() verify() end)
    step('s', function() idempotent 'true' once 'true' verify 'later' end)`;
  const project = create(t, { recipe });
  await failAndRepair(project, {}, releasedProgram);
  await exits(project, 1, 'resume');
  await asks(project, 'repeated_change');
});
