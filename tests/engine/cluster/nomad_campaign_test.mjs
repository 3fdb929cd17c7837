// 100 runs of payments with random kills, and the overhead of a run, on Nomad.
// RUNBOOK_SHARE is the percentage of runs to make. RUNBOOK_SEED selects the faults.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { runbook } from '../../support/project.mjs';
import { Random, seed } from '../../support/random.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { rpc } from '../../conformance/systems/eth.mjs';
import { allocations, api, waitForAllocation } from './nomad.mjs';
import { DRIVERS, kill, Site } from './nomad_site.mjs';
import { finishPayments } from './payments.mjs';
import { runIn } from './run_id.mjs';

const CONCURRENCY = 10;
const PAYMENTS = 4;
const RUNS = Math.max(CONCURRENCY, Number(process.env.RUNBOOK_SHARE ?? 100));

/** Kills the engine or the task soon after the follower shows a random payment. Returns what was killed. */
async function injectFault(follower, number) {
  const random = new Random(seed, 'fault', number);
  const step = `pay ${1 + random.below(PAYMENTS - 2)}`;
  await waitUntil(() => follower.hasEnded || follower.output.includes(step), { seconds: 900, every: 0.1, process: follower });
  await sleep(random.below(1000));
  const [allocation] = await allocations(runIn(follower.output));
  const target = random.pick('engine', 'task');
  return allocation && kill(allocation, target) ? target : 'missed';
}

test(`${RUNS} runs with random kills finish, and make each payment once (seed ${seed})`, async (t) => {
  // With the default lease, a run whose whole task was killed can wait 155 seconds.
  const env = { RUNBOOK_LEASE_DURATION: '8s', RUNBOOK_LEASE_OUTAGE: '4s', RUNBOOK_LEASE_GRACE: '1s' };
  const { alice, chain } = await Site.create(t, { settings: { env } });
  await chain.hold();
  await rpc(chain.url, 'evm_setIntervalMining', 1);
  const kills = { engine: 0, task: 0, missed: 0 };
  const failures = [];
  const numbers = Array(RUNS).keys();
  const follow = (...args) => alice.start('timeout', '-s', 'KILL', '600', runbook, ...args);

  await Promise.all(Array.from({ length: CONCURRENCY }, async () => {
    for (const number of numbers) {
      const follower = follow('run', 'payments.lua', ...chain.batch({ count: PAYMENTS }), '--on', 'prod');
      kills[await injectFault(follower, number)]++;
      const { code, output } = await finishPayments(t, follower, () => follow('resume', runIn(follower.output)));
      if (code !== 0) failures.push(output);
    }
  }));
  t.diagnostic(`kills: ${JSON.stringify(kills)}`);
  assert.deepEqual(failures, []);
  assert.ok(kills.missed < RUNS, 'nothing was killed');
  await chain.assertPaidOnce();
});

const BARE = { raw_exec: { command: 'true' }, docker: { image: 'runbook:1', entrypoint: ['true'], network_mode: 'host' } };
for (const [Driver, Config] of Object.entries(BARE)) {
  test(`the overhead of a run beside a bare job (${Driver})`, async (t) => {
    const files = { 'true.lua': `step('true', function() require('process').run { 'true' } end)` };
    const site = await Site.create(t, { settings: DRIVERS[Driver], files, postgres: { fsync: true } });
    const submitBare = async (ID) => {
      await api('POST', 'jobs', { Job: { ID, Type: 'batch', TaskGroups: [{ Name: 'runbook', Tasks: [{ Name: 'runbook', Driver, Config }] }] } });
      return ID;
    };
    const measure = async (submit) => {
      const start = Date.now();
      const { TaskStates } = await waitForAllocation(await submit(), 0, 'complete');
      return Date.parse(TaskStates.runbook.FinishedAt) - start;
    };

    const times = { 'bare job': [], run: [] };
    for (let round = 0; round < Math.ceil(RUNS / 12); round++) {
      times['bare job'].push(await measure(() => submitBare(`${site.alice.id}-${round}`)));
      times.run.push(await measure(() => site.submit('true.lua')));
      await site.reaches('@last', 'ok');
    }
    for (const [name, all] of Object.entries(times)) {
      all.sort((a, b) => a - b);
      t.diagnostic(`${name}: median ${all[all.length >> 1]} ms of ${all.join(', ')}`);
    }
  });
}
