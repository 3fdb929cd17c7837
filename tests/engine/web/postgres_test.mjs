// `runbook serve` on a shared store.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runbook, waitUntil } from '../../conformance/project.mjs';
import { startPostgres } from '../../support/postgres.mjs';
import { serveTeam, startJob, status, writeJob } from './server.mjs';

test('runs of a colleague', async (t) => {
  const db = await startPostgres(t);
  const checkouts = (name, t) => ['alice', 'bob'].map((role) => db.checkout(t, role, { RUNBOOK_PROJECT: name }));
  const gate = "gate('go', { by = { 'role:bob', 'ada' } })";

  await t.test('are shown and continued, also after a restart of the database', async (t) => {
    const [laptop, host] = checkouts('stopped', t);
    const as = await serveTeam(host);
    assert.match((await as('ada').get('page')).html, /No runs yet/);
    const run = await startJob(laptop, 10, `step('a', function() sh 'echo from the laptop' end) ${gate}`);
    host.write('job.lua', laptop.read('job.lua'));
    assert.match((await as('ada').get('log', { run, step: 1, attempt: 1 })).lines, /from the laptop/);
    await db.restart();
    const { fields } = await as('eve').form(run, 'approve', 2);
    assert.match((await as('eve').submit(fields)).error, /can only be answered/, "the server's role is not the user's");
    await as('ada').act(run, 'approve', 2);
    await as('ada').shows(run, /Succeeded[^]*ada@web \(role bob\)/);
  });

  await t.test('are answered and cancelled while they execute elsewhere', async (t) => {
    const [laptop, host] = checkouts('live', t);
    writeJob(laptop, `each('all', { 'a', 'b' }, { jobs = 2 }, function(item) if item == 'a' then ${gate} else sleep('long', '2m') end end)`);
    const session = laptop.start(runbook, 'run', 'job.lua');
    await waitUntil(() => session.output.includes('approval'));
    const { run } = await status(laptop);
    const as = await serveTeam(host, '--operators', 'ada');
    const [, step] = (await as('ada').shows(run, /Approve…/)).match(/action=approve.*?step=(\d+)/);
    assert.match((await as('eve').submit((await as('eve').form(run, 'approve', step)).fields)).error, /can only be answered/);
    await as('ada').act(run, 'approve', step);
    await as('ada').act(run, 'cancel');
    assert.match((await session.ended).output, /Cancelled permanently by ada@web/);
  });
});
