// A wait for a named lock, such as an account's nonce. Stopping the process stalls it as a database outage does.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const QUERY = 'import sqlite3, sys; print(*sqlite3.connect(".runbook/state.db", 60, isolation_level=None).execute(sys.argv[1]))';

test("a stall does not use up a lock's timeout of one minute", async (t) => {
  const project = new Project(t);
  const sql = (statement) => project.sh(`python3 -c '${QUERY}' "${statement}"`);
  const lastPoll = async () => Number(/\d+/.exec(await sql(`SELECT expires FROM lease WHERE name = 'state/key/waiting'`)));
  project.write('r.lua', `step('a', function() require('state').put_revision('key', { revision = 1 }) end)`);
  await project.exits(0, 'run', 'r.lua');
  await sql(`REPLACE INTO lease VALUES ('state/key', 'another', 9, ${Date.now() + 3_600_000})`);
  const run = project.start(runbook, 'run', 'r.lua');
  await waitUntil(lastPoll, { process: run });
  run.child.kill('SIGSTOP');
  await sleep(61_000);
  run.child.kill('SIGCONT');
  const continued = Date.now();
  await waitUntil(async () => await lastPoll() > continued, { process: run });
  await sql('DELETE FROM lease');
  const { code, output } = await run.ended;
  assert.equal(code, 0, output);
});
