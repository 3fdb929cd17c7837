// `runbook schedule` and ticks, with a real Kubernetes API server and its controllers. The tests execute the pods.
// Needs `sh tests/real/setup.sh control_plane postgres last_release`.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { cache, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';
import { useReleasedSchema } from './released_schema.mjs';
import { startWebhook } from './webhook.mjs';

const NEVER = '0 0 30 2 *';
const RECIPE = `local p = recipe { params = { db = param.string { default = 'main' } } }
effect(p.db, 'while [ -e $HOME/hold ]; do sleep 0.1; done; [ ! -e $HOME/broken-$0 ]')
if p.db == 'gated' then gate 'go' end`;

const creation = (cron, ...args) => ['run', 'r.lua', '--on', 'prod', '--schedule', cron, ...args];
const named = (name, ...args) => creation(NEVER, '--schedule-name', name, '-p', `db=${name}`, ...args);
const items = (team, ...args) => JSON.parse(team.kubectl('get', ...args, '-o', 'json')).items;
const json = async (project, ...args) => JSON.parse((await expectExit(project.runbook(...args, '-o', 'json'), 0)).stdout);
const listed = async (project, ...args) => (await json(project, 'schedule', 'list', ...args)).schedules;

/** Executes the tick of 02:30 on a day of January 2030. */
function tick(team, name, day) {
  const { metadata, spec } = items(team, 'cronjobs').find((job) => job.metadata.name.includes(name));
  return team.startPod(spec.jobTemplate.spec.template.spec, `${metadata.name}-${Date.UTC(2030, 0, day, 2, 30) / 60000}`);
}

/** Executes the pod that the controller has created for a Job. */
async function execute(team, job) {
  const uid = team.kubectl('get', 'job', job, '-o', 'jsonpath={.metadata.uid}');
  const { metadata, spec } = await waitUntil(() => items(team, 'pods', '-l', `controller-uid=${uid}`)[0], { every: 1 });
  for (const variable of spec.containers[0].env) {
    variable.value ??= metadata.labels[/'(.*)'/.exec(variable.valueFrom?.fieldRef?.fieldPath)?.[1]];
  }
  return expectExit(team.startPod(spec, job), 0);
}

/** Reports all pods as succeeded, as a kubelet would. */
async function completeJobs(team) {
  for (const pod of team.names('pods')) team.kubectl('patch', 'pod', pod, '--subresource=status', '-p', '{"status":{"phase":"Succeeded"}}');
  await waitUntil(() => items(team, 'jobs').every(({ status }) => status.completionTime), { every: 1 });
}

test('schedules on Kubernetes', async (t) => {
  const cluster = await startManualCluster(t);
  const system = cluster.team(t);
  await system.node.serve([
    join(cache, 'bin/kube-controller-manager'), '--kubeconfig', system.cluster.kubeconfig, '--secure-port=0', '--leader-elect=false',
    '--controllers=cronjob,job,garbagecollector,pvc-protection',
  ], () => true);

  await t.test('a name identifies a schedule, and a replacement is reported', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(RECIPE, { files: { 'moved/r.lua': RECIPE.split('\n')[0] } });
    await expectExit(alice.runbook(...creation(NEVER, '-p', 'db=users')), 0);
    await expectExit(alice.runbook(...creation(NEVER, '-p', 'db=orders')), 0, /Replaced r.lua, db=users, 0 0 30 2 \* \(UTC\), by \S+@/);
    await expectExit(alice.runbook(...named('orders')), 0, /warning: runbook-r-prod-\w+ has the same/, /other schedules.*\n.*db=orders/);
    assert.doesNotMatch((await expectExit(alice.runbook(...named('orders')), 0)).output, /Replaced/);
    await expectExit(alice.runbook('schedule', 'pause', 'r.lua'), 2, /RB3707.*several/);
    const misspelt = await expectExit(alice.runbook('schedule', 'pause', 'ordres'), 2);
    assert.match(misspelt.output, /RB3707.*did you mean orders/);
    await expectExit(alice.runbook(...named('My name')), 2, /not a valid schedule name/);

    const [{ record }] = await listed(alice, 'orders');
    await expectExit(alice.runbook('schedule', 'pause', 'orders'), 0, /Paused/);
    await expectExit(alice.runbook('run', 'moved/r.lua', ...named('orders').slice(2)), 0, /Replaced r.lua/, /still paused/);
    await expectExit(alice.runbook('schedule', 'trigger', 'orders'), 2, /is paused/);
    await expectExit(alice.runbook('status', record), 0, /run \S+ +replaced/);
    assert.deepEqual((await listed(alice)).map(({ recipe, state }) => [recipe, state]), [['moved/r.lua', 'paused'], ['r.lua', 'active']]);

    alice.write('runbook.yaml', alice.read('runbook.yaml').replace('"prod"', '"renamed"'));
    await expectExit(alice.runbook('schedule', 'remove', 'orders'), 0);
    assert.equal((await json(alice, 'status', record)).schedule_state, 'removed');
    alice.write('runbook.yaml', alice.read('runbook.yaml').replace('"admin"', '"nobody"'));
    const denied = await alice.runbook('schedule', 'list', '-o', 'json');
    assert.deepEqual([denied.code > 0, JSON.parse(denied.stdout).errors[0].code], [true, 'RB3103']);
  });

  await t.test('the list follows the cluster, and shows a job that has not started', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout('output { time = scheduled_time() }');
    await expectExit(alice.runbook(...creation(NEVER)), 0);
    team.kubectl('patch', 'cronjob', team.names('cronjobs')[0], '-p', JSON.stringify({ spec: { schedule: '* * * * *' } }));
    await expectExit(alice.runbook('schedule', 'list'), 0, /schedule +\* \* \* \* \* \(UTC\)\nnext +\S+:00Z/);
    const job = await waitUntil(() => team.names('jobs')[0], { every: 1 });
    assert.equal((await listed(alice))[0].last.state, 'pending');
    await execute(team, job);
    const [{ last }] = await listed(alice);
    assert.equal(last.state, 'ok');
    assert.equal((await alice.status(last.run)).outputs.time, job.split('-').at(-1) * 60);
  });

  await t.test('a manual Job runs once, also if its name was used before', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(RECIPE);
    await expectExit(alice.runbook(...named('a')), 0);
    for (const expected of [['a'], ['a', 'a']]) {
      team.kubectl('create', 'job', 'now', `--from=cronjob/${team.names('cronjobs')[0]}`);
      await execute(team, 'now');
      assert.match((await execute(team, 'now')).output, /Nothing to do/);
      team.kubectl('delete', 'job', 'now');
      assert.deepEqual(team.effects(), expected);
    }
  });

  await t.test('a tick waits for an executing run, and is skipped after its own failure or a manual one', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(RECIPE);
    await expectExit(alice.runbook(...named('orders')), 0);
    await expectExit(alice.runbook(...named('users')), 0);
    await expectExit(alice.runbook(...named('hasty', '--schedule-wait', '1s')), 0);
    for (const file of ['hold', 'broken-orders']) team.node.write(file, '');
    const first = tick(team, 'orders', 1);
    await waitUntil(() => team.effects().length > 0, { every: 1 });
    const second = tick(team, 'users', 1);
    await expectExit(tick(team, 'hasty', 1), 12, /after a wait of 1/);
    await waitUntil(async () => (await listed(alice, 'users'))[0].last?.state === 'queued', { every: 1 });
    rmSync(team.node.path('hold'));
    await Promise.all([expectExit(first, 1), expectExit(second, 0)]);

    await expectExit(tick(team, 'orders', 2), 12);
    const [hasty, orders, users] = await listed(alice);
    assert.deepEqual([hasty, orders, users].map(({ ticks }) => ticks.map(({ state }) => state)), [['skipped'], ['skipped', 'failed'], ['ok']]);
    const skipped = /2030-01-02T02:30:00Z +orders +skipped: .*RB0106/;
    await expectExit(alice.runbook('runs', '--failed'), 0, skipped);
    await expectExit(alice.runbook('status', '@failed'), 0, skipped);
    assert.deepEqual((await json(alice, 'runs', '--failed')).map(({ run }) => run), [orders.last.blocked_by]);

    await expectExit(alice.runbook('cancel', orders.last.blocked_by, '--force'), 0);
    await expectExit(tick(team, 'hasty', 1), 0);
    assert.equal((await listed(alice, 'hasty'))[0].skipped, 0);
    await expectExit(alice.runbook('run', 'r.lua', '-p', 'db=gated'), 10);
    await expectExit(tick(team, 'users', 2), 12);
    assert.deepEqual(team.effects(), ['orders', 'users', 'hasty', 'gated']);
  });

  await t.test('a tick fails the expired gate of an earlier tick, and keeps that run\'s options', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(`local p = recipe { params = { db = param.string {} } }
      on_fail(function() effect('roll back ' .. p.db) end)
      effect('canary ' .. p.db)
      gate('keep', { expires = p.db == 'patient' and '1h' or '2s' })`);
    for (const args of [named('cancels', '--cancel-on-failure'), named('blocks'), named('patient')]) await expectExit(alice.runbook(...args), 0);
    for (const name of ['cancels', 'blocks', 'patient']) await expectExit(tick(team, name, 1), 10);
    await sleep(2100);
    await expectExit(tick(team, 'cancels', 2), 10, /has expired[^]*RB1219[^]*Cancelled permanently/);
    await expectExit(tick(team, 'blocks', 2), 12, /RB1219[^]*RB0106/);
    await expectExit(tick(team, 'patient', 2), 12);
    assert.deepEqual(team.effects().slice(3), ['roll back cancels', 'canary cancels', 'roll back blocks']);
    const states = (await json(alice, 'runs', '--recipe', 'r.lua')).map(({ params, state }) => `${params.db} ${state}`);
    assert.deepEqual(states.sort(), ['blocks failed', 'cancels cancelled', 'cancels waiting', 'patient waiting']);
  });

  await t.test('a tick without the key fails, and does not block the next one', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(RECIPE);
    await expectExit(alice.runbook(...named('orders')), 0);
    const { secrets } = team;
    for (const [day, key] of [[1, 'ab'.repeat(32)], [2, undefined], [3, 'typo']]) {
      team.secrets = { 'state-key': key };
      assert.notEqual((await tick(team, 'orders', day).ended).code, 0);
    }
    team.secrets = secrets;
    await expectExit(tick(team, 'orders', 4), 0);
    await expectExit(alice.runbook('schedule', 'list', 'orders'), 0, /Ticks\n.* ok, run .*\n.*failed: .*RUNBOOK_STATE_KEY.*\n(.*failed: .*RB5010.*\n){2}/);
  });

  await t.test('a waiting run outlives its schedule, and a second remove deletes the claim', async (t) => {
    const team = cluster.team(t);
    const [alice, bob] = [await team.checkout(RECIPE), await team.checkout(RECIPE, { role: 'bob' })];
    await expectExit(alice.runbook(...named('gated')), 0);
    await expectExit(tick(team, 'gated', 1), 10);
    const { unfinished: [run] } = await json(alice, 'schedule', 'remove', 'gated');
    assert.deepEqual([await listed(alice), team.names('pvc').length], [[], 1]);
    await expectExit(alice.runbook('approve', run, 'go'), 0);
    await execute(team, `runbook-${run}-2`);
    await completeJobs(team);
    await expectExit(alice.runbook('schedule', 'remove', 'gated'), 0);
    await waitUntil(() => items(team, 'cronjobs,jobs,pods,pvc').length === 0, { every: 1 });

    await expectExit(bob.runbook('approve', run, 'go', '--if-head', 'x'), 2);
    assert.doesNotMatch((await expectExit(bob.runbook(...named('gated')), 0)).output, /state\.db/);
  });

  await t.test('remove keeps an active Job and Terraform state, and a changed namespace is reported', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("step('apply', function() fs.write('terraform.tfstate', '{}') end)");
    await expectExit(alice.runbook(...creation(NEVER, '--schedule-name', 'last')), 0);
    const { triggered } = await json(alice, 'schedule', 'trigger', 'last');
    await expectExit(alice.runbook('schedule', 'remove', 'last'), 0, /active jobs continue/);
    await execute(team, triggered);
    await completeJobs(team);
    await expectExit(alice.runbook('schedule', 'remove', 'last'), 0, /has the Terraform state/);
    assert.equal(team.names('pvc').length, 1);

    alice.write('runbook.yaml', alice.read('runbook.yaml').replace(team.namespace, 'default'));
    await expectExit(alice.runbook('schedule', 'list'), 0, /last may still exist in .* namespace team-/);
  });

  await t.test('remove keeps Terraform state of any age', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(`if scheduled_time() > 1.8e9 then step('apply', function() fs.write('terraform.tfstate', '{}') end) end`);
    await expectExit(alice.runbook(...creation(NEVER, '--schedule-name', 'old')), 0);
    await expectExit(tick(team, 'old', 1), 0);
    await alice.sh(`for year in $(seq 1971 2020); do for day in 1 2; do
      ${runbook} run r.lua -o quiet --once-for "$year-01-0\${day}T00:00:00Z prod:old"; done; done`);
    await expectExit(alice.runbook('schedule', 'remove', 'old'), 0, /has the Terraform state/);
    assert.equal(team.names('pvc').length, 1);
  });

  await t.test('the list prints the command of a schedule, and a replacement lists the differences', async (t) => {
    const team = cluster.team(t);
    const recipe = `recipe { params = { file = param.path {}, note = param.string {}, tags = param.list {}, delay = param.duration {},
      size = param.integer { default = 1 }, site = param.string {} } }
      gate 'go live' ask('login', { word = param.string {} })
      each('wipe', { 'test', 'live' }, { limit = true }, function(host) effect(host) end)`;
    const alice = await team.checkout(recipe, { profiles: { night: { params: { site: 'eu' } } } });
    const commit = () => alice.sh('git -c user.name=a -c user.email=a@example.com commit -qam change && git rev-parse HEAD');
    const first = await commit();
    const wipe = creation(NEVER, '--schedule-name', 'wipe', '--profile', 'night', '-p', 'file=r.lua', '-p', "note=it's $HOME", '-p', 'tags=a,b', '-p', 'delay=90s');
    const options = ['--limit', 'test', '--timeout', '10m', '--approve', 'go live', '--until', 'wipe', '--schedule-wait', '90s', '--time-zone', 'Asia/Tokyo', '--fresh'];
    await expectExit(alice.runbook(...wipe, ...options), 0);
    const [schedule] = await listed(alice, 'wipe');
    assert.deepEqual([schedule.commit, schedule.uncommitted, schedule.image, schedule.changed_files], [first, false, 'runbook', []]);
    await expectExit(alice.start('sh', '-c', schedule.command.replace('runbook', runbook)), 0, new RegExp(`as ${schedule.record} \\(unchanged\\)`));
    await expectExit(alice.runbook('schedule', 'list'), 0, /options .*--limit test .*--timeout 10m/);
    await expectExit(alice.runbook('status', schedule.record), 0, /command +runbook run r.lua .*--limit test/);

    alice.write('r.lua', `${alice.read('r.lua')}-- fixed`);
    await commit();
    await expectExit(alice.runbook('schedule', 'list', 'wipe'), 0, new RegExp(`commit +${first.slice(0, 12)}\nfiles +differ from this checkout: r.lua\n`));
    alice.write('runbook.yaml', alice.read('runbook.yaml').replace('"image":"runbook"', '"image":"newer"'));
    await expectExit(alice.runbook(...wipe, '--answer', 'login.word=hunter2', '-p', 'size=2'), 0, /Replaced/,
      /--limit was test and is now not set/, /--timeout was 10m/, /--approve was go live/, /--schedule-wait was 90s/, /--time-zone was Asia/,
      /size was 1 \(default\) and is now 2/, /setting image has changed/, /Git commit was/, /files have changed: r.lua, runbook.yaml/);
    const { output } = await expectExit(alice.runbook('schedule', 'list', 'wipe'), 0, /--answer '?login.word=\.\.\./, /with uncommitted changes/);
    assert.doesNotMatch(output, /hunter2/);

    delete alice.env.RUNBOOK_STATE_KEY;
    await expectExit(alice.runbook('schedule', 'list', 'wipe'), 0, /command +unknown: .*RUNBOOK_STATE_KEY/);
  });

  await t.test('a job that overruns notifies once, and records the ticks that can no longer start', async (t) => {
    const team = cluster.team(t);
    const hook = await startWebhook(t);
    team.secrets.token = hook.url;
    const alice = await team.checkout(RECIPE, { profiles: { night: { notify: [{ webhook: { env: 'TOKEN' }, on: ['blocked'] }] } } });
    const due = Math.floor(Date.now() / 60000) - 5;
    const minutes = [due - 2, due - 1, due].map((minute) => minute % 60);
    await expectExit(alice.runbook(...creation(`${minutes} * * * *`, '--schedule-name', 'slow', '--profile', 'night')), 0);
    const [{ metadata, spec }] = items(team, 'cronjobs');
    const start = () => team.startPod(spec.jobTemplate.spec.template.spec, `${metadata.name}-${due - 2}`);
    team.node.write('hold', '');
    const first = start();
    await waitUntil(async () => team.effects().length > 0 && (await listed(alice))[0].skipped > 0, { every: 1 });
    rmSync(team.node.path('hold'));
    await expectExit(first, 0, /warning: job .* was still running/);
    await expectExit(start(), 0);

    const [{ ticks }] = await listed(alice);
    assert.deepEqual(ticks.map(({ time, state }) => [Date.parse(time) / 60000, state]), [[due - 1, 'skipped'], [due - 2, 'ok']]);
    assert.deepEqual(hook.messages.map(({ cluster, directory }) => [cluster, directory]), [['prod', null]]);
    assert.match(hook.messages[0].summary, /^r.lua \(\S+ prod:slow\) on prod is blocked/);
  });

  await t.test('a tick without the key or the database notifies the webhooks in its definition', async (t) => {
    const team = cluster.team(t);
    const hook = await startWebhook(t);
    const notify = [{ command: ['secret-command'] }, { webhook: { env: 'TOKEN' } }, { webhook: { env: 'TOKEN' }, on: ['succeeded'] }];
    const profiles = { night: { notify }, local: { notify: notify.slice(0, 1) }, unset: { notify: [{ webhook: { env: 'HOOK' } }] } };
    const alice = await team.checkout(RECIPE, { profiles, env: { TOKEN: hook.url } });
    await expectExit(alice.runbook(...named('a', '--profile', 'local', '--print')), 0, /will send no notification/);
    await expectExit(alice.runbook(...named('a', '--profile', 'unset', '--print')), 0, /needs HOOK, which is not in clusters.prod.secrets/);
    await expectExit(alice.runbook(...named('orders', '--profile', 'night')), 0);
    const [{ metadata, spec }] = items(team, 'cronjobs');
    assert.doesNotMatch(JSON.stringify(spec), /T0ken|secret-command/);

    team.secrets = { 'state-key': 'ab'.repeat(32), token: hook.url };
    await expectExit(tick(team, 'orders', 1), 1, /RB5010/);
    const pod = spec.jobTemplate.spec.template.spec;
    pod.containers[0].env.find(({ name }) => name === 'RUNBOOK_STATE').value = cluster.db.url('nobody');
    await expectExit(team.startPod(pod, `${metadata.name}-1`), 50);
    assert.deepEqual(hook.messages.map(({ summary, code }) => [summary, code]),
      [['r.lua on prod could not start', 'RB5010'], ['r.lua on prod could not start', 'RB5007']]);
  });

  await t.test('a failed tick is explained by its error, and prune counts each schedule separately', async (t) => {
    const team = cluster.team(t);
    const hook = await startWebhook(t);
    team.secrets.token = hook.url;
    const alice = await team.checkout(RECIPE, { profiles: { night: { notify: [{ webhook: { env: 'TOKEN' } }] } } });
    for (const name of ['orders', 'users']) await expectExit(alice.runbook(...named(name, '--cancel-on-failure', '--profile', 'night')), 0);
    team.node.write('broken-orders', '');
    await expectExit(tick(team, 'orders', 1), 1);
    await expectExit(alice.runbook('schedule', 'list', 'orders'), 0, /failed, run .*: orders: RB0612 .*exited with status 1/);
    assert.deepEqual(hook.messages.map(({ summary }) => summary), ['r.lua (2030-01-01T02:30:00Z prod:orders) on prod failed']);
    for (const day of [1, 2]) await expectExit(tick(team, 'users', day), 0);
    await expectExit(alice.runbook('prune', '--keep', '1'), 0);
    assert.deepEqual((await listed(alice)).map(({ ticks }) => ticks.length), [1, 1]);
  });

  await t.test('after a restore, the cluster shows what the database has lost', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(RECIPE);
    await expectExit(alice.runbook(...named('early', '--fresh')), 0);
    const run = await alice.submit();
    const restore = await cluster.db.backUp();
    await execute(team, `runbook-${run}-1`);
    await execute(team, (await json(alice, 'schedule', 'trigger', 'early')).triggered);
    await completeJobs(team);
    await expectExit(alice.runbook(...named('late')), 0);
    await expectExit(alice.runbook(...creation(NEVER)), 0);
    await restore();

    const bob = await team.checkout(RECIPE, { role: 'bob' });
    await expectExit(bob.runbook('resume', run, '--detach'), 12, new RegExp(`RB5013.*job runbook-${run}-1`));
    await expectExit(bob.runbook('schedule', 'list'), 0, /unrecorded: job .* has succeeded.*restored from a backup/);
    await expectExit(bob.runbook('schedule', 'list', 'late'), 2, /late exists on prod.*\n.*runbook schedule remove late/);
    await expectExit(bob.runbook('schedule', 'remove', 'late'), 0, /delete the PersistentVolumeClaim runbook-late/);
    const unnamed = team.names('cronjobs').find((name) => name.startsWith('runbook-r-'));
    const stranger = await team.checkout(RECIPE, { env: { RUNBOOK_PROJECT: 'team-1' } });
    await expectExit(stranger.runbook('schedule', 'remove', unnamed), 2, /no schedule matches/);
    await expectExit(bob.runbook('schedule', 'remove', unnamed), 0);
    assert.equal(team.names('cronjobs').length, 1);
  });

  // This replaces the database's schema, so it comes last.
  await t.test('a schedule of the last release ticks with the new image, and can be managed', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(RECIPE, { files: { 'other.lua': 'output { a = 1 }' } });
    const migrate = await useReleasedSchema(cluster.db, alice);
    await expectExit(alice.start(releasedProgram, ...creation(NEVER, '-p', 'db=old', '--timeout', '10m')), 0);
    await migrate();
    await expectExit(alice.runbook('run', 'other.lua', ...creation(NEVER, '--schedule-name', 'today').slice(2)), 0);
    await expectExit(tick(team, 'today', 1), 0);
    for (const action of ['pause', 'resume']) {
      await expectExit(alice.runbook('schedule', action, 'r.lua'), 0);
      assert.equal(items(team, 'cronjobs')[0].spec.suspend, action === 'pause');
      if (action === 'resume') await expectExit(tick(team, 'r-prod', 1), 0);
    }
    for (let i = 0; i < 2; i++) await execute(team, (await json(alice, 'schedule', 'trigger', 'r')).triggered);
    const [{ params, ticks, command }] = await listed(alice, 'r.lua');
    assert.deepEqual([params, ticks.map(({ state }) => state)], [{ db: 'old' }, ['ok', 'ok', 'ok']]);
    assert.equal(command, `runbook run r.lua --on prod --schedule '${NEVER}' -p db=old --timeout 10m`);
    await expectExit(alice.runbook('schedule', 'list', 'r.lua'), 0, /command +runbook run r.lua/);
    await completeJobs(team);
    for (const name of ['r.lua', 'today']) await expectExit(alice.runbook('schedule', 'remove', name), 0);
    await waitUntil(() => items(team, 'cronjobs,jobs,pods,pvc').length === 0, { every: 1 });
  });
});
