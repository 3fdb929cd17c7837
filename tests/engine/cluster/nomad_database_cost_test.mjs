// Measures the database connections and bytes that runs on a cluster cost, for docs/running-on-a-cluster.md.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { CLUSTER_WAIT, waitForAllocation } from './nomad.mjs';
import { Site } from './nomad_site.mjs';
import { runIn } from './run_id.mjs';

const RUNS = Math.max(5, Math.round(0.4 * Number(process.env.RUNBOOK_SHARE ?? 100)));
const steps = (count, body) => `for number = 1, ${count} do step('step ' .. number, function() ${body} end) end`;

test('connections of a job, a follower and a waiting run', async (t) => {
  const site = await Site.create(t);
  const count = async (role) => Number(await site.database.sql(`SELECT count(*) FROM pg_stat_activity WHERE usename = '${role}'`));
  await site.chain.hold();
  const follower = site.alice.start(runbook, 'run', 'payments.lua', ...site.chain.batch({ gate: true }), '--on', 'prod');
  t.after(() => follower.child.kill());
  await site.chain.waitForPayment();
  const most = { job: 0, alice: 0 };
  for (let sample = 0; sample < 20; sample++) {
    for (const role of Object.keys(most)) most[role] = Math.max(most[role], await count(role));
    await sleep(250);
  }
  t.diagnostic(`job: ${most.job}, follower: ${most.alice}`);
  assert.deepEqual(most, { job: 2, alice: 1 });

  await site.chain.release();
  assert.equal((await follower.ended).code, 10, follower.output);
  await waitForAllocation(runIn(follower.output), 0, 'complete');
  await waitUntil(async () => (await count('job')) + (await count('alice')) === 0, CLUSTER_WAIT);
});

test('bytes of a run, of its files and of a step', async (t) => {
  const files = {
    'empty.lua': 'output { done = true }',
    'results.lua': steps(2000, 'return number'),
    'commands.lua': steps(500, `require('process').run { 'echo', ('x'):rep(79) }`),
  };
  const site = await Site.create(t, { files });
  // Tables with their indexes and TOAST data, without dead rows and the write-ahead log.
  const size = async () => Number(await site.database.sql(`VACUUM FULL;
    SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relkind = 'r' AND relnamespace = 'runbook'::regnamespace`));
  const run = (...args) => site.exits(0, 'run', ...args, '--on', 'prod');
  const measure = async (name, units, limit, action) => {
    const before = await size();
    await action();
    const bytes = Math.round(((await size()) - before) / units);
    t.diagnostic(`${name}: ${bytes} bytes (mean of ${units})`);
    assert.ok(bytes > 0 && bytes < limit, `${name}: ${bytes} bytes`);
  };

  // The first row of a table or an index costs a whole page.
  await run('payments.lua', ...site.chain.batch());
  await measure('a run without steps, with 2 KB of files', RUNS, 30_000, async () => {
    for (let number = 0; number < RUNS; number++) await run('empty.lua');
  });
  await measure('a step that returns a number', 2000, 1000, () => run('results.lua'));
  await measure('a step with a command that prints 80 bytes', 500, 4000, () => run('commands.lua'));
  await measure('a step with a payment', 100, 12_000, () => run('payments.lua', ...site.chain.batch({ count: 100 })));

  site.alice.write('random.bin', randomBytes(1_000_000));
  await site.alice.sh('git add random.bin');
  await measure('a run with 1 MB of incompressible files', 2, 2_000_000, () => run('empty.lua').then(() => run('empty.lua')));
});
