// Starts PostgreSQL with fsync, and a proxy that adds 20 ms to each round trip. Writes the file `urls` to the current
// directory: of a member of the group role, of that member through the proxy, and of the superuser. Ends on SIGTERM.
import { once } from 'node:events';
import * as fs from 'node:fs';

import { startPostgres } from '../../support/postgres.mjs';

const terminated = once(process, 'SIGTERM');
const cleanups = [];
try {
  const db = await startPostgres({ after: (cleanup) => cleanups.push(cleanup) }, { roles: ['alice'], fsync: true });
  const distant = await db.proxy();
  distant.faults.latency = 20;
  fs.writeFileSync('urls.new', [db.url(), distant.url(), db.url('postgres')].join('\n'));
  fs.renameSync('urls.new', 'urls');
  await terminated;
} finally {
  for (const cleanup of cleanups) await cleanup();
}
