// The crash matrix on PostgreSQL. RUNBOOK_SHARE is the percentage of cuts to try.
import { describe, test } from 'node:test';

import { startPostgres } from '../support/postgres.mjs';

// This case is a subset of the configuration with fresh checkouts, so only PgBouncer adds to it.
const MOVING = 'no effect is doubled if every resume*';
const CUTS = [`[#matrix_test]~${MOVING}`, '[#ending_test]', '[#steered_test]', 'a store that fails*'];
const KILLS = ['killed at any event*', 'a grandchild that outlives*'];

// Every session syncs files in its run directory, which is slow on a disk.
const run = (db, cases, env) => db.runTests('crash/test_crash', ['-#', cases.join()], { TMPDIR: '/dev/shm', ...env });

// Each configuration has its own server.
describe('the crash matrix', { concurrency: true }, () => {
  const start = (t) => startPostgres(t, { roles: ['alice'], settings: { autovacuum_naptime: '10s' } });

  test('passes on PostgreSQL', async (t) => run(await start(t), [...CUTS, ...KILLS]));

  test('passes through PgBouncer in transaction mode', async (t) => {
    await run(await (await start(t)).pgbouncer(), [...CUTS, ...KILLS, MOVING]);
  });

  test('passes with every resume in a fresh checkout', async (t) => {
    await run(await start(t), CUTS, { RUNBOOK_TEST_FRESH_CHECKOUTS: '1' });
  });
});
