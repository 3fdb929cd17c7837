// Schedules on the cluster of tests/real/kubelet.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';

import { STATE_KEY } from '../../support/postgres.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { CLUSTER_WAIT, HOST, Site, startDatabase } from './kubernetes.mjs';
import { PAYER_KEY, startChain } from './payments.mjs';
import { runIn } from './run_id.mjs';

const database = await startDatabase({ after });
const schedule = (cron) => ['--on', 'prod', '--schedule', cron, '--time-zone', 'Asia/Tokyo'];

/** Starts a job of the schedule by hand, waits for it, and returns its run. */
async function startTick(site) {
  const [cronJob] = await site.list('cronjobs');
  await site.kubectl('create', 'job', 'trial', `--from=cronjob/${cronJob.metadata.name}`);
  await site.finishedJobs();
  return runIn(await site.kubectl('logs', 'job/trial'));
}

describe('a schedule on Kubernetes', { concurrency: true }, () => {
  test('a tick that fires twice pays once, and the printed command removes the schedule', async (t) => {
    const site = await Site.create(t, database);
    const chain = await startChain(t, HOST);
    const command = ['run', 'payments.lua', ...chain.batch()];
    await site.expect(0, ...command, ...schedule('0 0 29 2 *'));
    const soon = new Date(Date.now() + 90_000).getUTCMinutes();
    const output = await site.expect(0, ...command, ...schedule(`${soon} * * * *`));
    const [cronJob, ...others] = await site.list('cronjobs');
    assert.deepEqual([cronJob.spec.timeZone, others], ['Asia/Tokyo', []]);

    await waitUntil(async () => (await chain.payments()) === 4, { ...CLUSTER_WAIT, describe: async () => `${await chain.payments()} payments` });
    const [{ metadata: { name } }] = await site.finishedJobs();
    await site.kubectl('delete', 'job', name);
    await site.kubectl('create', 'job', name, `--from=cronjob/${cronJob.metadata.name}`);
    assert.equal((await site.finishedJobs())[0].status.succeeded, 1);
    await chain.assertPaidOnce();

    await site.expect(0, .../schedule remove \S+ --on prod/.exec(output)[0].split(' '));
    await site.hasNo('cronjobs,jobs,pods,pvc');
  });

  test('--print writes a stable manifest without secrets, which works after prune and across a gate', async (t) => {
    const site = await Site.create(t, database, { env: { A: 'on', B: '010', C: '1e3', D: 'n', E: '' } });
    const chain = await startChain(t, HOST);
    site.project.env.PAYER_KEY = PAYER_KEY;
    const command = ['run', 'payments.lua', ...chain.batch({ gate: true, file: true }), ...schedule('0 0 29 2 *'), '--print'];
    const { code, stdout: manifest, output } = await site.project.runbook(...command);
    assert.equal(code, 0, output);
    assert.equal((await site.project.runbook(...command)).stdout, manifest);
    for (const secret of [STATE_KEY, PAYER_KEY.replace('0x', '')]) assert.ok(!manifest.includes(secret));
    assert.deepEqual(await site.list('cronjobs,pvc'), []);

    site.project.write('manifest.yaml', manifest);
    await site.project.sh('kubectl apply -f manifest.yaml');
    await site.expect(0, 'prune', '--keep', '0', '--yes');
    const run = await startTick(site);
    await site.reaches(run, 'waiting');
    await site.expect(0, 'approve', run, 'release');
    await site.reaches(run, 'ok');
    await chain.assertPaidOnce();
    await site.finishedJobs();
    const [claim] = await site.list('pvc');
    assert.equal(claim.metadata.deletionTimestamp, undefined, 'the schedule keeps its claim');
  });
});
