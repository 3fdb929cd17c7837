// Colleagues who share a store neither block nor cancel each other. Each works in a checkout at another path.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { fundAccount, rpc, start as startAnvil } from '../../../conformance/systems/eth.mjs';
import { startPostgres } from '../../../support/postgres.mjs';

const db = await startPostgres({ after });
let projects = 0;

const RECIPES = {
  'gate.lua': "gate('go')",
  'fails.lua': "step('try', function() fail 'no' end)",
  'hello.lua': "step('hello', function() end)",
  'sleeps.lua': "sleep('a day', '24h')",
  'locked.lua': `recipe { params = { env = param.string {} }, lock = function(p) return p.env end }
    gate('go')`,
  'folder.lua': `recipe { params = { dir = param.path { default = 'data' } }, lock = function(p) return p.dir end }
    gate('go')`,
};

/** Returns a checkout of one new project for each role. */
function team(t, ...roles) {
  const env = { RUNBOOK_PROJECT: `project-${++projects}`, RUNBOOK_LEASE_DURATION: '2s' };
  return roles.map((role) => {
    const checkout = db.checkout(t, role, env);
    for (const [name, text] of Object.entries(RECIPES)) checkout.write(name, text);
    return checkout;
  });
}

const runsOf = async (checkout) => JSON.parse((await checkout.runbook('runs', '-o', 'json')).stdout);
const statesOf = async (checkout) => (await runsOf(checkout)).map((run) => run.state);

/** Starts a run that ends with `exit`, and returns its ID. */
async function startRun(exit, checkout, ...args) {
  await checkout.exits(exit, 'run', ...args);
  return (await runsOf(checkout))[0].run;
}

/** Starts sleeps.lua, and returns the process and the run's ID once it is sleeping. */
async function startSleeper(checkout, ...args) {
  const sleeper = checkout.start(runbook, 'run', 'sleeps.lua', ...args);
  checkout.defer(() => sleeper.child.kill() && sleeper.ended);
  await waitUntil(() => /waiting/.test(sleeper.output), { seconds: 30, process: sleeper });
  return [sleeper, (await runsOf(checkout))[0].run];
}

/** Kills the process of the newest run, and waits until its lease has expired for `observer`. */
async function crash(observer, started) {
  started.child.kill('SIGKILL');
  await started.ended;
  await waitUntil(async () => (await statesOf(observer))[0] === 'interrupted', { seconds: 30 });
}

test('a recipe with a lock excludes only runs with the same lock', async (t) => {
  const [alice, bob] = team(t, 'alice', 'bob');
  const prod = await startRun(10, alice, 'locked.lua', '-p', 'env=prod');
  await startRun(10, bob, 'locked.lua', '-p', 'env=test');
  await startRun(10, alice, 'locked.lua', '-p', 'env=dev');
  for (const options of [[], ['--fresh'], ['--continue']]) {
    const output = await bob.exits(12, 'run', 'locked.lua', '-p', 'env=prod', ...options);
    assert.match(output, new RegExp(`run ${prod} \\(started by \\S+ as alice\\) holds the lock "prod"`));
  }
  assert.doesNotMatch(await bob.exits(0, 'plan', 'locked.lua', '-p', 'env=other'), /would block/);
  await alice.exits(0, 'run', 'locked.lua', '-p', 'env=prod', '--continue', '--approve', 'go');
  assert.deepEqual(await statesOf(bob), ['waiting', 'waiting', 'ok']);
  await alice.exits(0, 'run', 'locked.lua', '--continue', '--approve', 'go');
  assert.deepEqual(await statesOf(bob), ['ok', 'waiting', 'ok']);
});

test('a lock that contains a project path is the same lock in every checkout', async (t) => {
  const [alice, bob, carol] = team(t, 'alice', 'bob', 'carol');
  const run = await startRun(10, alice, 'folder.lua');
  assert.match(await bob.exits(12, 'run', 'folder.lua'), /holds the lock "\.\/data"/);
  await bob.exits(12, 'run', 'folder.lua', '-p', `dir=${alice.path('data')}`);
  await bob.exits(10, 'run', 'folder.lua', '-p', 'dir=other');
  await carol.exits(10, 'resume', run);
  bob.write('parent.lua', "run_recipe 'folder.lua'");
  assert.match(await bob.exits(12, 'run', 'parent.lua'), /holds the lock "\.\/data"/);
  await alice.exits(0, 'resume', run, '--approve', 'go');
  await bob.exits(10, 'resume', 'parent');
  await alice.exits(12, 'run', 'folder.lua');
});

test('a lock with a project path also excludes after a store move, and after --paths old', async (t) => {
  const [alice, bob, carol] = team(t, 'alice', 'bob', 'carol');
  await alice.exits(10, 'run', 'folder.lua', '--state', '.runbook');
  await alice.exits(0, 'store', 'move');
  await carol.exits(12, 'run', 'folder.lua');
  await alice.exits(0, 'resume', '--approve', 'go');
  for (const checkout of [alice, bob]) checkout.write('parent.lua', "gate 'first' run_recipe 'folder.lua'");
  await bob.exits(10, 'resume', await startRun(10, alice, 'parent.lua'), '--paths', 'old', '--approve', 'first');
  await carol.exits(12, 'run', 'folder.lua');
});

test('a run that is chosen by default is never a colleague\'s', async (t) => {
  const [alice, bob] = team(t, 'alice', 'bob');
  const failed = await startRun(1, alice, 'fails.lua');
  assert.match(await bob.exits(2, 'resume'), new RegExp(`runbook resume ${failed}  # fails.lua, started by`));
  for (const command of [['resume', '@last'], ['resume', '@failed'], ['resume', 'fails'], ['status', '@last'],
    ['cancel', '@last'], ['cancel', 'fails'], ['undo', '@failed'], ['skip', 'fails', 'try', '--reason', 'test'],
    ['rewind', 'fails', '--to', 'try']]) {
    assert.match(await bob.exits(2, ...command), new RegExp(`you have no [^]*runbook status ${failed}`));
  }
  assert.match(await bob.exits(0, 'status'), new RegExp(failed));
  const hello = await startRun(0, bob, 'hello.lua');
  await startRun(10, alice, 'gate.lua');
  assert.match(await bob.exits(0, 'status'), new RegExp(hello));
  assert.match(await bob.exits(0, 'resume'), new RegExp(`runbook resume ${failed}[^]*Nothing left to do: run ${hello}`));
  assert.match(await bob.exits(1, 'resume', failed), /Resuming run \S+ \(started by/);
  assert.match(await alice.exits(0, 'status', '@failed'), new RegExp(failed));
});

test('runs shows who started each run', async (t) => {
  const [alice, bob] = team(t, 'alice', 'bob');
  await startRun(0, alice, 'hello.lua');
  const [{ started_by: starter }] = await runsOf(bob);
  assert.match(starter, /\S+@\S+/);
  assert.ok((await bob.exits(0, 'runs')).endsWith(`hello.lua  by ${starter}\n`));
});

test('--continue resumes the caller\'s run from another checkout, but not a colleague\'s', async (t) => {
  const [alice, again, bob] = team(t, 'alice', 'alice', 'bob');
  const run = await startRun(10, alice, 'gate.lua');
  const output = await bob.exits(12, 'run', 'gate.lua', '--continue', '--approve', 'go');
  assert.match(output, new RegExp(`${run} \\(started by [^]*--fresh`));
  await again.exits(0, 'run', 'gate.lua', '--continue', '--approve', 'go');
  await startRun(10, alice, 'folder.lua');
  await again.exits(0, 'run', 'folder.lua', '--continue', '--approve', 'go');
  assert.deepEqual(await statesOf(bob), ['ok', 'ok']);
});

test('a value of --once-for has one run, whoever asks and wherever', async (t) => {
  const [alice, bob, carol] = team(t, 'alice', 'bob', 'carol');
  const run = await startRun(10, alice, 'gate.lua', '--once-for', 'monday');
  await bob.exits(0, 'run', 'gate.lua', '--once-for', 'monday', '--approve', 'go');
  assert.match(await carol.exits(0, 'run', 'gate.lua', '--once-for', 'monday'), new RegExp(`Nothing to do: run ${run}`));
  await Promise.all([alice, bob, carol].map((one) => one.runbook('run', 'hello.lua', '--once-for', 'monday')));
  assert.deepEqual(await statesOf(bob), ['ok', 'ok']);
});

test('at a terminal, only the owner is offered to resume or cancel a run', async (t) => {
  const [alice, bob] = team(t, 'alice', 'bob');
  await startRun(1, alice, 'fails.lua');
  const atTerminal = (checkout) => checkout.start('sh', '-c', `echo r | script -qec '${runbook} run fails.lua -o plain' /dev/null`).ended;
  const refused = await atTerminal(bob);
  assert.equal(refused.code, 12, refused.output);
  assert.doesNotMatch(refused.output, /\[R\]esume|Cancel that run/);
  assert.match((await atTerminal(alice)).output, /\[R\]esume/);
});

test('a colleague neither cancels a crashed --cancel-on-failure run, nor reports the crash twice', async (t) => {
  const [alice, bob, carol] = team(t, 'alice', 'bob', 'carol');
  for (const one of [alice, bob, carol]) {
    one.write('runbook.yaml', `{ version: 1, profiles: { prod: { notify: [{ command: [tee, -a, ${alice.path('alerts')}], on: [crashed] }] } } }`);
  }
  const options = ['--cancel-on-failure', '--profile', 'prod'];
  const [sleeper, run] = await startSleeper(alice, ...options);
  await crash(bob, sleeper);
  await bob.exits(12, 'run', 'sleeps.lua', ...options);
  await carol.exits(12, 'run', 'sleeps.lua', '--continue', ...options);
  assert.deepEqual(await statesOf(bob), ['interrupted']);
  assert.match(await alice.exits(124, 'run', 'sleeps.lua', '--profile', 'prod', '--timeout', '300ms'), new RegExp(`Cancelling run ${run}`));
  assert.equal(alice.read('alerts').match(/"event":"crashed"/g).length, 1);

  const records = `SELECT count(*) FROM runbook.lease WHERE position('notified:${run}' IN name) = 1`;
  assert.equal(await db.sql(records), '1');
  await alice.exits(0, 'prune', '--keep', '0', '--yes');
  assert.equal(await db.sql(records), '0');
});

test('messages name the host of a remote process, not its pid', async (t) => {
  const [alice, bob] = team(t, 'alice', 'bob');
  const [sleeper, run] = await startSleeper(alice);
  await db.sql(`UPDATE runbook.run_lease SET host = 'far-away', boot = 'other' WHERE run = '${run}'`);
  for (const [exit, ...command] of [[0, 'status', run], [12, 'run', 'sleeps.lua'], [20, 'resume', run, '--dry-run'], [20, 'undo', run]]) {
    const output = await bob.exits(exit, ...command);
    assert.match(output, /a process on far-away/);
    assert.doesNotMatch(output, new RegExp(`pid ${sleeper.child.pid}`));
  }
});

test('--fresh replaces the caller\'s open payment, and warns about a colleague\'s', async (t) => {
  const [alice, again, bob, carol] = team(t, 'alice', 'alice', 'bob', 'carol');
  const { url } = await startAnvil(alice);
  await fundAccount(alice, url);
  for (const one of [alice, again, bob]) {
    one.env.KEY = alice.env.KEY;
    one.write('pay.lua', `local chain = require('eth').chain { url = '${url}', key = secret('key', { env = 'KEY' }) }
      step('pay', function() chain:transfer { to = '0x${'11'.repeat(20)}', value = 1000 } end)`);
  }
  await rpc(url, 'evm_setAutomine', false);
  const payUntil = async (checkout, condition) => {
    const paying = checkout.start(runbook, 'run', 'pay.lua', '--fresh');
    checkout.defer(() => paying.child.kill('SIGKILL') && paying.ended);
    await waitUntil(() => condition(paying.output), { seconds: 30, process: paying });
    await crash(carol, paying);
    return paying.output;
  };
  const hasPending = (count) => async () => Number((await rpc(url, 'txpool_status')).pending) === count;
  await payUntil(alice, hasPending(1));
  const [{ run }] = await runsOf(alice);
  const output = await payUntil(bob, hasPending(2));
  assert.match(output, new RegExp(`warning: run ${run} \\(started by \\S+ as alice\\) was interrupted.*eth.transfer`));
  assert.doesNotMatch(output, /this run replaces/);
  await payUntil(again, (text) => text.includes(`this run replaces run ${run}`));
  assert.equal(await db.sql(`SELECT token FROM runbook.run_lease WHERE run = '${run}'`), '2', 'its owner is shut out');
});

test('a run without steps keeps its lock while its owner may still renew the lease', async (t) => {
  const [alice, bob] = team(t, 'alice', 'bob');
  alice.write('slow.lua', `recipe { lock = 'prod', limits = { lua_time = '1m' } } while true do end`);
  const slow = alice.start(runbook, 'run', 'slow.lua');
  alice.defer(() => slow.child.kill('SIGKILL') && slow.ended);
  const leases = `SELECT count(*) FROM runbook.run r JOIN runbook.run_lease l ON l.run = r.id WHERE lock = 'prod'
    AND r.name = 'slow' AND head > 0 AND expires`;
  await waitUntil(async () => (await db.sql(`${leases} > now()`)) === '1', { seconds: 30, process: slow });
  slow.child.kill('SIGSTOP');
  await waitUntil(async () => (await db.sql(`${leases} < now()`)) === '1', { seconds: 30 });
  assert.match(await bob.exits(12, 'run', 'locked.lua', '-p', 'env=prod'), /holds the lock "prod"/);
  await db.sql('UPDATE runbook.run_lease SET stop_by = now()');
  await startRun(10, bob, 'locked.lua', '-p', 'env=prod');
});

test('local runs that have not been moved are not repeated, and CI needs no warning', async (t) => {
  const [alice] = team(t, 'alice');
  await alice.exits(10, 'run', 'gate.lua', '--state', '.runbook');
  await alice.exits(0, 'run', 'hello.lua', '--state', '.runbook', '--once-for', 'monday');
  alice.env.CI = 'true';
  assert.match(await alice.exits(0, 'run', 'hello.lua'), /^note: project \S+ has no runs at/);
  assert.doesNotMatch(await alice.exits(1, 'run', 'fails.lua'), /warning|note: project/);
  assert.match(await alice.exits(12, 'run', 'hello.lua', '--once-for', 'monday'), /has not been moved/);
  const output = await alice.exits(12, 'run', 'gate.lua', '--continue');
  assert.match(await alice.exits(10, 'run', 'gate.lua', '--fresh'), /^warning: run \S+ of this recipe is unfinished/);
  const conflict = await alice.exits(50, 'store', 'move');
  await alice.sh(`${runbook} ${/cancel it:\s+runbook (.*)$/m.exec(conflict)[1]}`);
  await alice.sh(`${runbook} ${/Move the local runs\.\s+runbook (store move .*)$/m.exec(output)[1]}`);
  assert.doesNotMatch(await alice.exits(10, 'run', 'gate.lua', '--fresh'), /warning/);
});

test('project state and locks in a local store that has not been moved stop a new run', async (t) => {
  for (const [exit, recipe, reason] of [
    [0, "step('put', function() require('state').put('made', 1) end)", /has the key "made"/],
    [10, "recipe { lock = 'prod' } gate 'go'", /holds a lock/],
  ]) {
    const [alice] = team(t, 'alice');
    alice.write('local.lua', recipe);
    await alice.exits(exit, 'run', 'local.lua', '--state', '.runbook');
    const run = (await alice.sh('ls .runbook/runs')).trim();
    const output = await alice.exits(12, 'run', 'hello.lua');
    assert.match(output, reason);
    for (const command of ['status', 'resume']) assert.match(await alice.exits(2, command, run), /runbook store move/);
    await alice.sh(/obsolete\.\s+(.*)/.exec(output)[1]);
    await alice.exits(0, 'run', 'hello.lua');
  }
});

test('a local store that cannot be read stops a new run', async (t) => {
  const [alice] = team(t, 'alice');
  alice.write('.runbook/state.db', 'damaged '.repeat(1000));
  const output = await alice.exits(12, 'run', 'hello.lua');
  assert.match(output, /cannot check the local store/);
  await alice.exits(0, 'run', 'hello.lua', '--fresh');
  await alice.sh(/obsolete\.\s+(.*)/.exec(output)[1]);
  await alice.exits(0, 'run', 'hello.lua');
});

test('a copy of a moved store defers to the database', async (t) => {
  const [alice, copy] = team(t, 'alice', 'alice');
  await alice.exits(10, 'run', 'gate.lua', '--state', '.runbook');
  await copy.sh(`cp -r ${alice.path('.runbook')} .`);
  await alice.exits(0, 'store', 'move');
  assert.match(await copy.exits(12, 'run', 'gate.lua'), /an unfinished run of this recipe exists/);
  await copy.exits(0, 'run', 'gate.lua', '--continue', '--approve', 'go');
  assert.deepEqual(await statesOf(alice), ['ok']);
  await copy.exits(10, 'run', 'gate.lua');
});

test('a copy of a moved store is still recognized after its old runs were pruned', async (t) => {
  const [alice, copy] = team(t, 'alice', 'alice');
  for (const recipe of ['hello.lua', 'hello.lua']) await alice.exits(0, 'run', recipe, '--state', '.runbook');
  await alice.exits(10, 'run', 'gate.lua', '--state', '.runbook');
  await copy.sh(`cp -r ${alice.path('.runbook')} .`);
  await alice.exits(0, 'store', 'move');
  await alice.exits(0, 'prune', '--keep', '1', '--yes');
  assert.equal((await runsOf(alice)).length, 2);
  await copy.exits(0, 'run', 'gate.lua', '--continue', '--approve', 'go');
});

test('a copy that continued locally is not mistaken for the moved store', async (t) => {
  const [alice, copy] = team(t, 'alice', 'alice');
  const local = ['--state', '.runbook'];
  for (const checkout of [alice, copy]) checkout.write('pay.lua', "gate('go') step('pay', function() end) gate('done')");
  await alice.exits(10, 'run', 'pay.lua', ...local);
  await alice.exits(0, 'run', 'hello.lua', ...local);
  await copy.sh(`cp -r ${alice.path('.runbook')} .`);
  await alice.exits(0, 'store', 'move');
  const { run } = (await runsOf(alice))[1];
  await copy.exits(10, 'resume', run, '--approve', 'go', ...local);
  for (let session = 0; session < 10; session++) await alice.exits(10, 'resume', run); // a longer journal
  assert.match(await copy.exits(12, 'run', 'pay.lua', '--continue', '--approve', 'go'), /has not been moved/);
});

test('a missing state key that contains the path of the checkout is an error', async (t) => {
  const [alice] = team(t, 'alice');
  alice.write('keys.lua', `local p = recipe { params = { dir = param.path { default = 'data' } } }
    step('read', function()
      for _, key in ipairs { 'plain', 'built:' .. p.dir } do require('state').get(key) end
    end)`);
  const { code, output } = await alice.runbook('run', 'keys.lua');
  assert.notEqual(code, 0, output);
  assert.ok(output.includes(`the state key "built:${alice.path('data')}" has no value`), output);
  await alice.exits(0, 'run', 'keys.lua', '--state', 'local');
});

test("the hints for a colleague's run name that run", async (t) => {
  const [alice, bob] = team(t, 'alice', 'bob');
  for (const checkout of [alice, bob]) {
    checkout.write('hint.lua', "step('try', function() fail { 'no', hint = 'runbook resume, or runbook cancel @last' } end)");
  }
  const run = await startRun(1, alice, 'hint.lua');
  const output = (await bob.exits(1, 'resume', run)).replace(/\s+/g, ' ');
  assert.ok(output.includes(`runbook resume ${run}, or runbook cancel ${run}`), output);
});

test('stray whitespace in the URL or in --once-for is rejected', async (t) => {
  const [alice] = team(t, 'alice');
  assert.match(await alice.exits(2, 'runs', '--state', `${db.url()}\n`), /newline/);
  assert.match(await alice.exits(2, 'run', 'hello.lua', '--once-for', 'monday '), /ends with a space/);
});

test('a forgotten database or a mistyped project does not silently start afresh', async (t) => {
  const [alice] = team(t, 'alice');
  await alice.exits(0, 'run', 'hello.lua');
  const project = alice.env.RUNBOOK_PROJECT;
  alice.env.RUNBOOK_PROJECT = project.toUpperCase();
  assert.match(await alice.exits(2, 'run', 'hello.lua'), new RegExp(`differs only in case from project ${project}`));
  delete alice.env.RUNBOOK_STATE;
  const output = await alice.exits(50, 'run', 'hello.lua');
  await alice.exits(0, 'run', 'hello.lua', '--state', /RB5011.*has used a shared store[^]*--state (\S+)/.exec(output)[1]);
});

test('a lock that reaches the project through a symbolic link excludes a colleague', async (t) => {
  const [alice, bob, links] = ['alice', 'bob', 'bob'].map((role) => db.checkout(t, role, { RUNBOOK_PROJECT: 'linked' }));
  for (const checkout of [alice, bob]) {
    checkout.write('load.lua', "recipe { lock = function(p) return 'db:' .. p.file end, params = { file = param.path {} } } gate 'go'");
  }
  await links.sh(`ln -s '${bob.root}' current`);
  await alice.exits(10, 'run', 'load.lua', '-p', 'file=rows.csv');
  await bob.exits(12, 'run', 'load.lua', '-p', `file=${links.path('current/rows.csv')}`);
  await bob.exits(10, 'run', 'load.lua', '-p', `file=${links.path('current/other.csv')}`);
});

test('concurrent first runs in a checkout do not take each other for runs of a lost local store', async (t) => {
  for (let round = 0; round < 3; round += 1) {
    const [alice] = team(t, 'alice');
    const outputs = await Promise.all(Array.from({ length: 8 }, () => alice.exits(0, 'run', 'hello.lua', '--fresh')));
    for (const output of outputs) assert.doesNotMatch(output, /state\.db/);
  }
});
