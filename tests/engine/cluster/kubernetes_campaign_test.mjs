// 100 runs of payments with random kills, and the overhead of a run, on the cluster of tests/real/kubelet.
// RUNBOOK_SHARE is the percentage of runs to make. RUNBOOK_SEED selects the faults.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { runbook } from '../../support/project.mjs';
import { Random, seed } from '../../support/random.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { rpc } from '../../conformance/systems/eth.mjs';
import { HOST, IMAGE, Site, kill, startDatabase } from './kubernetes.mjs';
import { finishPayments, startChain } from './payments.mjs';
import { runIn } from './run_id.mjs';

const CONCURRENCY = 10;
const RUNS = Math.max(CONCURRENCY, Number(process.env.RUNBOOK_SHARE ?? 100));
const ROUNDS = RUNS > CONCURRENCY ? 5 : 1;
const database = await startDatabase({ after });

/** Kills the engine or the container of a run once its follower shows a random payment. Returns what was killed. */
async function injectFault(site, follower, number) {
  const random = new Random(seed, 'fault', number);
  const step = `pay ${1 + random.below(3)}`;
  await waitUntil(() => follower.hasEnded || follower.output.includes(step), { seconds: 900, every: 0.05, process: follower });
  const [pod] = await site.list('pods', '-l', `runbook/run=${runIn(follower.output)}`, '--field-selector=status.phase=Running');
  await sleep(random.below(1000));
  const target = random.pick('engine', 'init');
  return pod && kill(pod, target) ? target : 'missed';
}

test(`${RUNS} runs with random kills finish, and make each payment once (seed ${seed})`, async (t) => {
  const site = await Site.create(t, database);
  const chain = await startChain(t, HOST);
  await chain.hold();
  await rpc(chain.url, 'evm_setIntervalMining', 1);
  const kills = { engine: 0, init: 0, missed: 0 };
  const failures = [];
  const numbers = Array(RUNS).keys();

  await Promise.all(Array.from({ length: CONCURRENCY }, async () => {
    for (const number of numbers) {
      const follower = site.project.start(runbook, 'run', 'payments.lua', ...chain.batch({ count: 6 }), '--on', 'prod');
      kills[await injectFault(site, follower, number)]++;
      const resume = () => site.project.start(runbook, 'resume', runIn(follower.output));
      const { code, output } = await finishPayments(t, follower, resume);
      if (code !== 0) failures.push(output);
    }
  }));
  t.diagnostic(`kills: ${JSON.stringify(kills)}`);
  assert.deepEqual(failures, []);
  assert.ok(kills.missed < RUNS, 'nothing was killed');
  await chain.assertPaidOnce();
  await site.hasNo('jobs,pods,pvc');
});

test('the overhead of a run beside a bare job', async (t) => {
  const site = await Site.create(t, database);
  await site.kubectl('label', 'namespace', site.namespace, 'pod-security.kubernetes.io/enforce-');
  await site.addFile('true.lua', `step('true', function() require('process').run { 'true' } end)`);
  const submit = (workspace) => {
    site.configure({ workspace, kubernetes: { service_account: 'runbook' } });
    return site.submit('true.lua');
  };
  const variants = [
    { name: 'bare job', seconds: [], start: () => site.kubectl('create', 'job', 'bare', '--image', IMAGE, '--', 'true') },
    { name: 'ephemeral run', seconds: [], start: () => submit('ephemeral') },
    { name: 'run with a volume', seconds: [], start: () => submit('volume') },
  ];
  for (let round = 0; round < ROUNDS; round++) {
    for (const { start, seconds } of variants) {
      const began = Date.now();
      await start();
      await site.kubectl('wait', 'jobs', '--all', '--for=condition=Complete', '--timeout=5m');
      seconds.push((Date.now() - began) / 1000);
      await site.kubectl('delete', 'jobs', '--all');
      await site.hasNo('pods,pvc');
    }
  }
  for (const { name, seconds } of variants) {
    seconds.sort((a, b) => a - b);
    t.diagnostic(`${name}: median ${seconds[seconds.length >> 1]} s of ${seconds.join(', ')}`);
  }
});
