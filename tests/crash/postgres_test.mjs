// The crash matrix on PostgreSQL. RUNBOOK_SHARE is the percentage of cuts to try.
import { describe, test } from 'node:test';

import { startPostgres } from '../support/postgres.mjs';

const PROGRAM = 'crash/test_crash';
const CASES = ['-#', '[#matrix_test],[#ending_test],[#steered_test],a store that fails*'];

// Each configuration has its own server.
describe('the crash matrix', { concurrency: true }, () => {
  const start = (t) => startPostgres(t, { roles: ['alice'] });

  test('passes on PostgreSQL', async (t) => (await start(t)).runTests(PROGRAM, CASES));

  test('passes through PgBouncer in transaction mode', async (t) => {
    await (await (await start(t)).pgbouncer()).runTests(PROGRAM, CASES);
  });

  test('passes with every resume in a fresh checkout', async (t) => {
    await (await start(t)).runTests(PROGRAM, CASES, { RUNBOOK_TEST_FRESH_CHECKOUTS: '1' });
  });
});
