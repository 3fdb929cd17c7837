// Runs on Nomad survive the loss of their task, their node and their database. These tests each need both clients.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { STATE_KEY } from '../../support/postgres.mjs';
import { allocations, api, drain, suspendClient, waitForAllocation } from './nomad.mjs';
import { DRIVERS, exits, kill, Site } from './nomad_site.mjs';
import { PAYER_KEY } from './payments.mjs';

for (const driver of ['raw_exec', 'docker']) {
  test(`payments survive a killed task, a drain, a database restart and a gate (${driver})`, async (t) => {
    const site = await Site.create(t, { settings: DRIVERS[driver] });
    const { chain } = site;
    const nextPayment = () => chain.mine().then(() => chain.waitForPayment());
    const run = await site.submitHeld({ count: 8, gate: true });

    assert.ok(kill(await waitForAllocation(run, 0, 'running'), 'task'));
    await nextPayment();

    const drained = await waitForAllocation(run, 1, 'running');
    await site.shows(run, new RegExp(drained.JobID));
    await drain(t, drained);
    await site.shows(run, /was drained.*runbook resume/);
    await site.exits(0, 'resume', run, '--detach');
    await nextPayment();
    assert.notEqual((await waitForAllocation(run, 2, 'running')).NodeID, drained.NodeID);

    await site.database.restart('immediate');
    await chain.release();
    await waitForAllocation(run, -1, 'complete');
    await site.reaches(run, 'waiting');
    assert.equal(await chain.payments(), 4);

    await exits(0, site.bob, 'approve', run, 'release');
    await site.reaches(run, 'ok');
    await chain.assertPaidOnce();

    const { JobID } = await waitForAllocation(run, -1, 'complete');
    const stored = JSON.stringify(await api('GET', `job/${JobID}`)) + (await site.database.dump());
    for (const secret of [STATE_KEY, PAYER_KEY.slice(2), site.alice.env.NOMAD_TOKEN]) assert.ok(!stored.includes(secret));
  });
}

test('the replacement of a lost client waits while the old task is alive, and takes over when it dies', async (t) => {
  const site = await Site.create(t);
  const { chain } = site;
  const sessions = () => site.database.sql('SELECT count(*) FROM runbook.journal WHERE type = 2');
  const run = await site.submitHeld();
  const lost = await waitForAllocation(run, 0, 'running');
  const before = await sessions();

  suspendClient(t, lost);
  await waitForAllocation(run, 1, 'running');
  await chain.mine();
  await chain.waitForPayment();
  assert.equal(await sessions(), before);

  assert.ok(kill(lost, 'task'));
  await chain.release();
  await site.reaches(run, 'ok');
  await chain.assertPaidOnce();
  assert.equal((await allocations(run)).length, 2);
});
