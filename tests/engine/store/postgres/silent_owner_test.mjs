// A process whose lease has expired may still renew it, so other commands must not treat it as dead.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { startPostgres } from '../../../support/postgres.mjs';

const db = await startPostgres({ after });
const RUN = ['run', 'pay.lua'];
const MONDAY = [...RUN, '--once-for', 'monday'];

/** Returns two checkouts of a recipe. Alice reaches the database through a proxy. */
async function team(t, project, outage, recipe) {
  const proxied = await db.proxy();
  const env = { RUNBOOK_PROJECT: project, RUNBOOK_LEASE_DURATION: '1s', RUNBOOK_LEASE_OUTAGE: outage, RUNBOOK_LEASE_GRACE: '500ms' };
  const [alice, bob] = [proxied.checkout(t, 'alice', env), db.checkout(t, 'bob', env)];
  for (const checkout of [alice, bob]) checkout.write('pay.lua', recipe);
  return { alice, bob, faults: proxied.faults };
}

/** Starts Alice's run, with a partition between its admission and its first event. */
async function interruptStart(t, project, outage) {
  const { alice, bob, faults } = await team(t, project, outage, "step('pay', function() require('fs').write('paid', '') end)");
  const admitted = faults.dropAcknowledgement(/admit_run/).then(() => faults.blackHole());
  const engine = alice.start(runbook, ...MONDAY);
  await admitted;
  return { alice, bob, engine, faults };
}

/** Starts Alice's run, with a partition during its command, and waits until the lease has expired. */
async function interruptCommand(t, project, header = '') {
  const { alice, bob, faults } = await team(t, project, '5m', `${header}
    step('save', function() require('state').put('key', 1) end)
    step('pay', function() require('process').sh 'touch begun; while test -e busy; do sleep 0.1; done' end)`);
  alice.write('busy', '');
  const engine = alice.start(runbook, ...RUN);
  await waitUntil(() => alice.exists('begun'), { seconds: 30, process: engine });
  faults.blackHole();
  const listed = async () => JSON.parse((await bob.runbook('runs', '-o', 'json')).stdout)[0];
  await waitUntil(async () => (await listed()).state !== 'running', { seconds: 30 });
  const finish = async () => {
    faults.heal();
    await alice.sh('rm busy');
    return (await engine.ended).code;
  };
  return { bob, run: (await listed()).run, finish };
}

test('no second run starts while the first process can still continue', async (t) => {
  const { alice, bob, engine, faults } = await interruptStart(t, 'continues', '5m');
  await waitUntil(async () => !(await bob.exits(20, ...MONDAY, '--fresh')).includes('already running'), { seconds: 30 });
  let output;
  for (const command of [MONDAY, [...MONDAY, '--fresh'], RUN, [...RUN, '--continue']]) {
    output = await bob.exits(20, ...command);
    assert.match(output, /may still continue\nhint: repeat the command in \dm/);
  }
  assert.match(await bob.exits(2, 'resume', /run (\S+) was/.exec(output)[1]), /has recorded nothing/);
  faults.heal();
  assert.equal((await engine.ended).code, 0, engine.output);
  assert.match(await bob.exits(0, ...MONDAY), /Nothing to do/);
  assert.deepEqual([alice.exists('paid'), bob.exists('paid')], [true, false]);
});

test('after the deadline another run starts, and the first process does not continue', async (t) => {
  const { alice, bob, engine, faults } = await interruptStart(t, 'replaced', '1s');
  engine.child.kill('SIGSTOP');
  faults.heal();
  try {
    await waitUntil(async () => (await bob.runbook(...MONDAY)).code !== 20, { seconds: 30 });
  } finally {
    engine.child.kill('SIGCONT');
  }
  await engine.ended;
  assert.deepEqual([alice.exists('paid'), bob.exists('paid')], [false, true], engine.output);
});

test('a superseded run still blocks new runs and the removal of state keys', async (t) => {
  const { bob, finish } = await interruptCommand(t, 'superseded');
  await bob.exits(0, ...RUN, '--fresh');
  await bob.exits(12, ...RUN);
  assert.match(await bob.exits(20, 'state', 'remove', 'key'), /may still continue/);
  assert.equal(await finish(), 0);
  await bob.exits(0, 'state', 'remove', 'key');
});

test('cancel --force keeps the lock while a command may be running', async (t) => {
  const { bob, run, finish } = await interruptCommand(t, 'forced', "recipe { lock = 'production' }");
  const cancel = bob.start(runbook, 'cancel', run, '--force');
  await waitUntil(() => cancel.output.includes(`runbook cancel ${run} --force --host-gone`), { seconds: 30, process: cancel });
  cancel.child.kill('SIGINT');
  await cancel.ended;
  assert.match(await bob.exits(12, ...RUN), /holds the lock "production"/);
  await bob.exits(0, 'cancel', run, '--force', '--host-gone');
  await bob.exits(0, ...RUN);
  assert.equal(await finish(), 50);
});

test('cancel --force of a damaged journal also needs --host-gone', async (t) => {
  const { bob, run, finish } = await interruptCommand(t, 'damaged');
  await db.sql(`UPDATE runbook.run SET head_hash = sha256(head_hash) WHERE id = '${run}'`);
  assert.match(await bob.exits(20, 'cancel', run, '--force'), /may still continue/);
  assert.match(await bob.exits(0, 'cancel', run, '--force', '--host-gone'), /damaged journal/);
  assert.equal(await finish(), 50);
});

test('an undo waits for the lost host, and suggests a command that continues the undo', async (t) => {
  const { bob, run, finish } = await interruptCommand(t, 'undone', `
    step('open', { undo = function() require('fs').write('closed', '') end }, function() end)`);
  const undo = bob.start(runbook, 'undo', run, '--yes');
  const suggested = () => /runbook (undo .*--host-gone)/.exec(undo.output)?.[1];
  await waitUntil(suggested, { seconds: 30, process: undo });
  undo.child.kill('SIGINT');
  await undo.ended;
  assert.equal(bob.exists('closed'), false);
  await bob.exits(0, ...suggested().split(' '), '--yes');
  assert.equal(bob.exists('closed'), true);
  assert.equal(await finish(), 50);
});
