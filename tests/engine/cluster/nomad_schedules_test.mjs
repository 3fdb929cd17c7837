// Three schedules on Nomad through a failure, a gate, a pause, a database restart and a key rotation.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { STATE_KEY } from '../../support/postgres.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { expectExit } from './manual_cluster.mjs';
import { api, CLUSTER_WAIT, HOST, putVariable } from './nomad.mjs';
import { SECRETS, Site } from './nomad_site.mjs';
import { useReleasedSchema } from './released_schema.mjs';
import { runIn } from './run_id.mjs';
import { startWebhook } from './webhook.mjs';

const DISTANT = '0 0 1 1 * 2099';
const NEW_KEY = 'c4'.repeat(32);
const RECIPE = `local p = recipe { params = { db = param.string {}, out = param.string {} } }
local function has(file) return require('fs').exists(p.out .. '/' .. file .. '-' .. p.db) end
if step('check', function() if has 'broken' then fail 'disk full' end return has 'gated' end) then gate 'go' end
step('dump', function()
  local script = 'echo "$1" >>$0/done; while [ -e $0/hold ]; do sleep 0.1; done'
  require('process').run { 'sh', '-c', script, p.out, ('%s %d'):format(p.db, scheduled_time()) }
end)`;

const json = async (project, ...args) => JSON.parse((await expectExit(project.runbook('schedule', ...args, '-o', 'json'), 0)).stdout);
const children = async (job = 'runbook-') => (await api('GET', `jobs?prefix=${job}`)).filter(({ ParentID }) => ParentID);
const idle = () => waitUntil(async () => (await api('GET', 'jobs')).every((job) => job.Periodic || job.Status === 'dead'), CLUSTER_WAIT);

test('each of twenty ticks of three schedules runs once, or is listed with its reason', async (t) => {
  const settings = { secrets: { RUNBOOK_STATE_KEY: 'runbook/rotated/key' }, resources: { cpu: 100, memory: 256 } };
  const site = await Site.create(t, { settings, files: { 'dump.lua': RECIPE, 'report.lua': RECIPE } });
  const { alice, bob } = site;
  const giveJobs = (key) => putVariable('runbook/rotated', { key });
  const create = (name, cron = DISTANT) => site.exits(0, 'run', name === 'report' ? 'report.lua' : 'dump.lua', '--on', 'prod',
    '--schedule', cron, '--schedule-name', name, '-p', `db=${name}`, '-p', `out=${bob.root}`);
  const trigger = (...names) => Promise.all(names.map((name) => json(bob, 'trigger', name)));
  const night = (...names) => trigger(...names).then(idle);
  const all = ['orders', 'report', 'users'];

  await giveJobs(STATE_KEY);
  for (const name of all) await create(name);
  await night(...all);

  bob.write('broken-orders', '');
  await night('orders', 'users');
  bob.write('gated-users', '');
  await night('orders', 'users');
  await night('users');
  const [orders, , users] = (await json(bob, 'list')).schedules;
  assert.equal(orders.next, '2099-01-01T00:00:00.000Z');
  assert.deepEqual([orders.ticks[1].state, users.ticks[1].state], ['failed', 'waiting']);
  assert.match(orders.ticks[1].reason, /disk full/);
  for (const file of ['broken-orders', 'gated-users']) rmSync(bob.path(file));
  await site.exits(0, 'resume', orders.last.blocked_by);
  await site.exits(0, 'approve', users.last.blocked_by, 'go');
  await idle();

  // Nomad's own clock fires these ticks.
  await json(bob, 'pause', 'report');
  assert.match(await create('report', '*/3 * * * * * *'), /Replaced report.lua.*still paused/);
  await sleep(4000);
  assert.equal((await children('runbook-report')).length, 1);
  await json(bob, 'resume', 'report');
  await waitUntil(async () => (await children('runbook-report')).length >= 4, CLUSTER_WAIT);
  await create('report');
  await idle();

  const before = bob.lines('done').length;
  bob.write('hold', '');
  await trigger('orders', 'users');
  await waitUntil(() => bob.lines('done').length > before, CLUSTER_WAIT);
  await site.database.restart('immediate');
  rmSync(bob.path('hold'));
  await idle();

  alice.env.RUNBOOK_STATE_KEY = `${NEW_KEY},${STATE_KEY}`;
  await giveJobs(alice.env.RUNBOOK_STATE_KEY);
  assert.match((await alice.runbook('store', 'rekey')).output, /schedule.*orders/);
  await night(...all);
  await giveJobs(NEW_KEY); // too early: the schedules still need the old key
  await night('orders');
  for (const name of all) await create(name);
  assert.match(await site.exits(0, 'store', 'rekey'), /retired/i);
  await night(...all);

  const ran = [];
  const missed = [];
  for (const name of all) {
    const [{ job, ticks: listed }] = (await json(bob, 'list', name)).schedules;
    const ticks = listed.filter(({ reason }) => !reason?.includes('was still running')); // a slow machine overruns
    const fired = (await children(job)).map(({ ID }) => Number(ID.split('-').at(-1)));
    assert.deepEqual(ticks.map(({ time }) => Date.parse(time) / 1000), fired.reverse());
    ticks.forEach(({ state, reason }, i) => (state === 'ok' ? ran.push(`${name} ${fired[i]}`) : missed.push(`${name} ${state} ${/RB\d+/.exec(reason)}`)));
  }
  assert.deepEqual(bob.lines('done').sort(), ran.sort());
  assert.deepEqual(missed, ['orders failed RB5010', 'orders skipped RB0106', 'users skipped RB0106']);
  assert.ok(ran.length + missed.length >= 20);
  t.diagnostic(`${ran.length} ticks ran once, and ${missed.length} are listed with a reason`);
});

test('a new schedule shows its next tick, and an ambiguous recipe lists the names', async (t) => {
  const site = await Site.create(t, { files: { 'r.lua': 'output { a = 1 }' } });
  const create = (name, cron) => site.exits(0, 'run', 'r.lua', '--on', 'prod', '--schedule', cron, '--schedule-name', name);
  assert.match(await create('distant', DISTANT), /Next tick: 2099-01-01T00:00:00Z/);
  assert.match(await create('never', '0 0 31 2 *'), /warning: found no next tick/);
  assert.match(await site.exits(2, 'schedule', 'pause', 'r.lua'), /pause distant .*pause never/);
});

test('the list and doctor explain a job with a wrong password', async (t) => {
  const site = await Site.create(t, {
    files: { 'r.lua': 'output { a = 1 }' },
    postgres: { hba: ['host all job all scram-sha-256'] },
    settings: { secrets: { ...SECRETS, RUNBOOK_STATE_PASSWORD: 'runbook/stale/password' } },
  });
  await putVariable('runbook/stale', { password: 'stale-7Hq2-value' });
  await site.exits(0, 'run', 'r.lua', '--on', 'prod', '--schedule', DISTANT, '--schedule-name', 'stale');
  const { triggered } = await json(site.alice, 'trigger', 'stale');
  t.after(() => api('DELETE', `job/${encodeURIComponent(triggered)}?purge=true`));
  await waitUntil(async () =>
    /no record of job.*RB5007.*password authentication failed/.test(await site.exits(0, 'schedule', 'list')), CLUSTER_WAIT);
  assert.match(await site.exits(40, 'doctor', '--on', 'prod'), /the job has its current password/);
});

test('a tick that overruns, or lacks the key, sends a notification', async (t) => {
  const hook = await startWebhook(t, HOST);
  const secrets = { RUNBOOK_STATE_KEY: 'runbook/alerts/key', HOOK: 'runbook/alerts/hook' };
  const site = await Site.create(t, { settings: { secrets }, files: { 'dump.lua': RECIPE } });
  const { alice, bob } = site;
  const profiles = { night: { notify: [{ webhook: { env: 'HOOK' } }] } };
  alice.write('runbook.yaml', JSON.stringify({ ...JSON.parse(alice.read('runbook.yaml')), profiles }));
  await putVariable('runbook/alerts', { key: STATE_KEY, hook: hook.url });
  const create = (cron) => site.exits(0, 'run', 'dump.lua', '--on', 'prod', '--schedule', cron, '--schedule-name', 'hanging',
    '--profile', 'night', '-p', 'db=a', '-p', `out=${bob.root}`);
  const listed = async () => (await json(bob, 'list', 'hanging')).schedules[0];

  bob.write('hold', '');
  await create('*/5 * * * * * *');
  await waitUntil(async () => bob.exists('done') && (await listed()).skipped >= 2, CLUSTER_WAIT);
  await site.exits(0, 'schedule', 'pause', 'hanging');
  assert.equal((await children('runbook-hanging')).length, 1);
  assert.match(await site.exits(0, 'runs', '--failed'), /hanging skipped: job \S+ was still running/);
  rmSync(bob.path('hold'));
  await idle();
  assert.deepEqual(hook.messages.map(({ event, cluster }) => [event, cluster]), [['blocked', 'prod']]);

  await create(DISTANT);
  await json(bob, 'resume', 'hanging');
  await putVariable('runbook/alerts', { key: NEW_KEY, hook: hook.url });
  await json(bob, 'trigger', 'hanging');
  await idle();
  assert.deepEqual(hook.messages.slice(1).map(({ event, code }) => [event, code]), [['not_started', 'RB5010']]);
});

test('after a restore, a finished job stops the resume that would repeat it', async (t) => {
  const site = await Site.create(t, { files: { 'dump.lua': RECIPE.replace('scheduled_time()', '0') } });
  const { bob } = site;
  const start = ['run', 'dump.lua', '--on', 'prod', '-p', `out=${bob.root}`];
  const schedule = (name) => site.exits(0, ...start, '-p', `db=${name}`, '--schedule', DISTANT, '--schedule-name', name);
  bob.write('gated-pay', '');
  await schedule('early');
  const run = runIn(await site.exits(10, ...start, '-p', 'db=pay'));
  const restore = await site.database.backUp();
  await expectExit(bob.runbook('approve', run, 'go'), 0);
  await idle();
  await json(bob, 'trigger', 'early');
  await idle();
  await schedule('late');
  await restore();

  for (let i = 0; i < 2; i++) assert.match(await site.exits(12, 'resume', run, '--approve', 'go'), /RB5013.*job runbook-\S+-2 on prod/);
  assert.deepEqual(bob.lines('done'), ['pay 0', 'early 0']);
  assert.match(await site.exits(0, 'schedule', 'list'), /has succeeded.*restored from a backup/);
  await site.exits(0, 'schedule', 'remove', 'late');
  assert.deepEqual(await api('GET', 'jobs?prefix=runbook-late'), []);

  await site.exits(0, 'skip', run, 'dump', '--reason', 'paid');
  assert.match(await site.exits(0, 'store', 'accept-restore', run, '--yes'), /Deleted job/);
  await site.exits(0, 'resume', run, '--approve', 'go');
  assert.deepEqual(bob.lines('done'), ['pay 0', 'early 0']);
});

test('a stopped schedule of the last release can be managed, and ticks on upgraded clients', async (t) => {
  const recipe = 'old.lua';
  const { alice, database } = await Site.create(t, { files: { [recipe]: 'output { a = 1 }' } });
  const migrate = await useReleasedSchema(database, alice);
  await expectExit(alice.start(releasedProgram, 'run', recipe, '--on', 'prod', '--schedule', DISTANT, '--cancel-on-failure'), 0);
  await migrate();
  const listed = async () => (await json(alice, 'list')).schedules[0];
  const { job } = await listed();
  const { TaskGroups } = await api('GET', `job/${job}`);
  await api('DELETE', `job/${job}`);
  assert.equal((await listed()).state, 'paused');
  await json(alice, 'pause', recipe);
  await api('PUT', 'system/gc');
  await json(alice, 'resume', recipe);
  assert.deepEqual((await api('GET', `job/${job}`)).TaskGroups, TaskGroups);
  await json(alice, 'trigger', recipe);
  await idle();
  const [{ last, command }] = (await json(alice, 'list', job)).schedules;
  assert.deepEqual([last.state, command], ['ok', `runbook run ${recipe} --on prod --schedule '${DISTANT}' --cancel-on-failure`]);
  await json(alice, 'remove', recipe);
  assert.equal(await listed(), undefined);
});
