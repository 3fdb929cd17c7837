// Replaced payments in a shared store.
import { test } from 'node:test';

import { STATE_KEY, startPostgres } from '../../support/postgres.mjs';
import { rerunConcurrentItems } from './open_payment.mjs';

test('concurrent items each pay once in a shared store', async (t) => {
  const database = await startPostgres(t, { roles: ['alice'] });
  await rerunConcurrentItems(t, { RUNBOOK_STATE: database.url('alice'), RUNBOOK_PROJECT: 'pay', RUNBOOK_STATE_KEY: STATE_KEY });
});
