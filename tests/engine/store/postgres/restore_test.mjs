// A checkout notices that the database has been restored from a backup.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { after, test } from 'node:test';
import { runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { SLOW, doctor, sharedProject } from './administered_project.mjs';

const db = await startPostgres({ after });

const PAY = "step('pay', { undo = function() end }, function() require('process').sh 'echo paid >> ledger' end)";
const GATED = `recipe { lock = 'ledger' }\ngate 'go'\n${PAY}`;

/** Returns Alice's and Bob's checkouts of a project, which have the recipe r.lua. */
function checkouts(t, name, recipe, way = db) {
  return ['alice', 'bob'].map((role) => {
    const project = sharedProject(t, way, name, role);
    project.write('r.lua', recipe);
    return project;
  });
}

const accept = (project, ...run) => project.exits(0, 'store', 'accept-restore', ...run, '--yes');

test('a lost payment is reported, and the suggested commands do not repeat it', async (t) => {
  const [alice] = checkouts(t, 'paid', GATED);
  const run = await alice.run(10, 'r.lua');
  await alice.exits(0, 'approve', run, 'go');
  const restore = await db.backUp();
  await alice.exits(0, 'resume');
  await restore();

  for (const output of [await alice.exits(40, 'doctor'), await alice.exits(0, 'status'), await alice.exits(0, 'status', '-o', 'json')]) {
    assert.match(output, new RegExp(`lost events of run ${run} .*ends at event`));
    assert.doesNotMatch(output, /runbook resume/);
  }
  assert.match(await alice.exits(12, 'resume'), /RB5013/);
  assert.match(await alice.exits(12, 'run', 'r.lua', '--continue'), /RB5013/);
  assert.match(await alice.exits(12, 'run', 'r.lua', '--fresh'), /RB5013/); // the run has the lock
  assert.match(await alice.exits(0, 'status'), /mark or skip[^]*runbook skip[^]*accept-restore/);
  for (const command of [['runs'], ['skip', run, 'pay', '--reason', 'paid before the restore']]) {
    const output = await alice.exits(0, ...command);
    assert.match(output, /has lost events/);
    assert.doesNotMatch(output, /runbook resume/);
  }
  await alice.exits(2, 'store', 'accept-restore'); // not confirmed
  delete alice.env.RUNBOOK_STATE;
  const hint = await alice.exits(12, 'resume', '--state', db.url());
  await alice.exits(0, ...new RegExp(`runbook (store .*${run})`).exec(hint)[1].split(' '), '--yes');
  await alice.exits(0, 'resume', '--state', db.url());
  await alice.exits(0, 'doctor', '--state', db.url());
  assert.deepEqual(alice.lines('ledger'), ['paid']);
});

test('a run that is missing stops a new run of its recipe until the loss is accepted', async (t) => {
  const [alice] = checkouts(t, 'missing', `${PAY} gate 'go'`);
  const restore = await db.backUp();
  await alice.run(10, 'r.lua');
  await restore();
  for (const flags of [[], ['--continue'], ['--continue', '--once-for', 'monday']]) {
    assert.match(await alice.exits(12, 'run', 'r.lua', '--approve', 'go', ...flags), /RB5013.*has lost run/);
  }
  assert.deepEqual(alice.lines('ledger'), ['paid']);
  alice.write('other.lua', PAY);
  await alice.exits(0, 'plan', 'other.lua');
  await alice.run(0, 'other.lua');
  await alice.run(0, 'r.lua', '--fresh', '--approve', 'go');
  await accept(alice);
  await alice.run(10, 'r.lua', '--continue');
});

test('a run that has grown past the lost events is noticed, and can be marked and cancelled', async (t) => {
  const [alice, bob] = checkouts(t, 'diverged', `${GATED}\nstep('check', function() error 'down' end)`);
  const run = await alice.run(10, 'r.lua');
  const restore = await db.backUp();
  await alice.exits(1, 'resume', '--approve', 'go');
  await restore();
  await bob.exits(1, 'resume', run, '--approve', 'go');
  await bob.exits(1, 'resume', run);

  assert.match(await alice.exits(0, 'status'), /has a different one/);
  await alice.exits(0, 'mark', run, 'check', 'done', '--reason', 'checked');
  assert.match(await alice.exits(12, 'resume'), /RB5013/);
  assert.match(await alice.exits(12, 'undo', run, '--yes'), /RB5013/);
  assert.match(await alice.exits(0, 'cancel', run), /warning: the database has lost events/);
  assert.match((await doctor(alice)).restore, new RegExp(run));
  await accept(alice, '@last');
  await alice.exits(0, 'doctor');
});

test('a --once-for value from after the backup does not run again until the loss is accepted', async (t) => {
  const [alice] = checkouts(t, 'once', PAY);
  const restore = await db.backUp();
  const value = 'week "1"';
  const run = await alice.run(0, 'r.lua', '--once-for', value);
  const other = await alice.run(0, 'r.lua');
  await restore();

  for (const command of [['status'], ['resume', run], ['run', 'r.lua', '--once-for', value, '--fresh']]) {
    assert.match(await alice.exits(12, ...command), /RB5013.*has lost run/);
  }
  assert.equal(alice.lines('ledger').length, 2);
  await alice.run(0, 'r.lua', '--once-for', 'week 2');
  await alice.prune('--keep', '1');
  await accept(alice, run);
  await alice.run(0, 'r.lua', '--once-for', value);
  assert.equal(alice.lines('ledger').length, 4);
  assert.match((await doctor(alice)).restore, new RegExp(`has lost run ${other}`));
});

test('a restore to another address is noticed, but another database or project is not a restore', async (t) => {
  const [alice] = checkouts(t, 'address', PAY);
  await alice.run(0, 'r.lua');
  const restore = await db.backUp();
  const monday = ['run', 'r.lua', '--once-for', 'monday'];
  await alice.exits(0, ...monday);
  const [restored, unrelated] = [await db.database('restored'), await db.database('unrelated')];
  await restore(restored);
  assert.match(await alice.exits(12, ...monday, '--state', restored.url()), /RB5013/);
  await alice.exits(0, ...monday, '--state', unrelated.url());
  await alice.exits(0, 'doctor');
  alice.env.RUNBOOK_PROJECT = 'another';
  await alice.exits(0, ...monday);
});

test('an approver who has only read the later events notices their loss', async (t) => {
  const [alice, bob] = checkouts(t, 'reader', GATED);
  const run = await alice.run(10, 'r.lua');
  await bob.exits(0, 'approve', run, 'go');
  const restore = await db.backUp();
  await alice.exits(0, 'resume');
  await bob.exits(0, 'logs', run, '-f');
  await restore();
  assert.match(await bob.exits(12, 'resume', run), /RB5013/);
});

test('the commits of a killed session count as seen', async (t) => {
  const [alice] = checkouts(t, 'killed', `${GATED}\n${SLOW}`);
  await alice.run(10, 'r.lua');
  const restore = await db.backUp();
  const session = alice.start(runbook, 'resume', '--approve', 'go');
  await waitUntil(() => alice.exists('begun'), { process: session });
  session.child.kill('SIGKILL');
  await session.ended;
  await waitUntil(async () => !(await db.sql('SELECT run FROM runbook.run_lease WHERE owner IS NOT NULL')));
  await restore();
  alice.write('go', '');
  assert.match(await alice.exits(12, 'resume', '--approve', 'go'), /RB5013/);
});

test('after a restore, the stored secrets replace the local ones, of which a copy remains', async (t) => {
  const [alice, bob] = checkouts(t, 'secrets', `gate 'go'
    local password = step('make', function() return require('crypto').random { 24, keep = 'password' } end)
    local function use() require('process').run { 'sh', '-c', 'printenv P >> used', env = { P = password } } end
    step('first', use); gate 'again'; step('second', use)`);
  const run = await alice.run(10, 'r.lua');
  const restore = await db.backUp();
  await alice.exits(10, 'resume', '--approve', 'go');
  await restore();
  await bob.exits(10, 'resume', run, '--approve', 'go');
  await accept(alice);
  await alice.exits(0, 'resume', '--approve', 'again');
  const [lost, current] = alice.lines('used');
  assert.deepEqual([current], bob.lines('used'));
  const copy = await alice.sh(`cat .runbook/runs/${run}/secrets-before-restore-*.json`);
  assert.ok(copy.includes(Buffer.from(lost).toString('base64')));
});

test('a lost acknowledgement, a failed commit, a takeover, a prune and a damaged record are not restores', async (t) => {
  const proxied = await db.proxy();
  const [alice, bob] = checkouts(t, 'intact', GATED, proxied);
  const dropped = proxied.faults.dropAcknowledgement();
  const run = await alice.run(10, 'r.lua', '--once-for', 'monday');
  await dropped;
  await db.sql('ALTER TABLE runbook.event_batch ADD CONSTRAINT rejects CHECK (false) NOT VALID');
  await alice.exits(50, 'approve', run, 'go');
  await db.sql('ALTER TABLE runbook.event_batch DROP CONSTRAINT rejects');
  await alice.exits(0, 'doctor');
  await bob.exits(0, 'resume', run, '--approve', 'go');
  await alice.exits(0, 'doctor');
  fs.writeFileSync(bob.path(`.runbook/runs/${run}/seen`), '9', { flag: 'r+' });
  await bob.exits(0, 'doctor');
  await bob.run(0, 'r.lua', '--approve', 'go');
  assert.deepEqual((await bob.prune('--keep', '1')).removed, [run]);
  await alice.exits(0, 'doctor');
  assert.match(await alice.exits(0, 'run', 'r.lua', '--once-for', 'monday'), /Nothing to do/);
  assert.match(await accept(alice), /Nothing to accept/);
});
