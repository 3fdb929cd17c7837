// Results of steps that have several mebibytes, in a shared store.
import { test } from 'node:test';

import { killAtEveryWrite } from '../../../crash/large_result.mjs';
import { startPostgres } from '../../../support/postgres.mjs';

test('a kill at any write loses no large result', async (t) => {
  const db = await startPostgres(t, { roles: ['alice'] });
  await killAtEveryWrite(t, (point) => db.checkout(t, 'alice', { RUNBOOK_PROJECT: `project-${point}` }));
});
