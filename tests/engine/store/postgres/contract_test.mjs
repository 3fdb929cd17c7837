// The store contract and the C++ cases of the shared store, on PostgreSQL and through PgBouncer.
import { after, test } from 'node:test';

import { startPostgres } from '../../../support/postgres.mjs';

const PROGRAM = 'engine/store/test_store';
const CASES = ['-#', '[#store_contract],[#lease_contract],A cursor returns*,[.postgres]'];

const db = await startPostgres({ after }, { roles: ['alice'] });
await db.sql('ALTER ROLE alice SET synchronous_commit = off'); // the store must override it

test('the contract holds on PostgreSQL', () => db.runTests(PROGRAM, CASES));

test('the contract holds through PgBouncer in transaction mode', async () => {
  await (await db.pgbouncer()).runTests(PROGRAM, CASES);
});
