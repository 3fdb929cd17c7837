// `runbook store move`: what travels, and when it refuses.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { after, test } from 'node:test';
import { runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { fundAccount, rpc, start as startAnvil } from '../../../conformance/systems/eth.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { JOB } from '../prune_project.mjs';
import { SLOW, listRuns, localProject, lockingAddress, sharedProject } from './administered_project.mjs';

const db = await startPostgres({ after });
const move = (project, code = 0, way = db) => project.exits(code, 'store', 'move', '--to', way.url());

const PUT = `local p = recipe { params = { key = param.string {}, value = param.string {} } }
step('put', function() require('state').put(p.key, p.value) end)`;

function put(project, key, value) {
  project.write('put.lua', PUT);
  return project.run(0, 'put.lua', '-p', `key=${key}`, '-p', `value=${value}`);
}

const KEPT = `local password = step('make', function()
  local made = require('crypto').random { 24, keep = 'password' }
  require('process').run { 'sh', '-c', 'printf %s "$P" > password; seq 900000', env = { P = made } }
  return made
end)
for i = 1, 600 do step('s' .. i, function() return i end) end
gate('go')
step('use', function() require('process').run { 'sh', '-c', 'printf %s "$P" > password', env = { P = password } } end)`;

for (const name of ['direct', 'pooled']) {
  test(`moves runs, files, logs, state and pruned records, and closes the source (${name})`, async (t) => {
    const way = name === 'pooled' ? await db.pgbouncer() : db;
    const alice = localProject(t, name);
    const bob = sharedProject(t, way, name, 'bob');
    for (const project of [alice, bob]) project.write('job.lua', JOB);
    for (const project of [alice, bob]) project.write('kept.lua', KEPT);
    const pruned = await alice.run(0, 'job.lua', '-p', 'tag=a', '--once-for', 'monday');
    const last = await alice.run(0, 'job.lua', '-p', 'tag=b');
    await alice.prune('--keep', '1');
    await put(alice, 'version', '1');
    await put(alice, 'version', '2');
    const waiting = await alice.run(10, 'kept.lua');
    const view = async (project) => [await listRuns(project), await project.exits(0, 'state', 'version', '--history'),
      await project.exits(0, 'logs', waiting, 'make')];
    const before = await view(alice);

    assert.match(await move(alice, 0, way), /Moved 4 runs to project[^]*state: postgres:.*\n {2}project: /);
    assert.ok(JSON.stringify(await view(bob)) === JSON.stringify(before));
    assert.match(await bob.exits(0, 'run', 'job.lua', '-p', 'tag=a', '--once-for', 'monday'), new RegExp(pruned));
    assert.ok(!(await db.dump()).includes(alice.read('password')));
    await bob.exits(0, 'resume', waiting, '--approve', 'go');
    assert.match(bob.read('password'), /.{24}/);
    assert.equal(bob.read('password'), alice.read('password'));
    await bob.exits(0, 'doctor');

    for (const command of [['runs'], ['resume', waiting], ['run', 'job.lua', '-p', 'tag=c']]) {
      assert.match(await alice.exits(50, ...command), new RegExp(`RB5011.*project ${name} at ${way.url()}`));
    }
    assert.match(await move(alice), /Already moved 4 runs/);
    assert.match(await move(alice, 50, await db.database(`other_${name}`)), /RB5011/);
    alice.write('runbook.yaml', `version: 1\nstate: ${way.url()}\nproject: ${name}\n`);
    await alice.sh('rm job.lua');
    await alice.exits(0, 'undo', last, '--yes'); // from the recorded source
    assert.ok(alice.directories().every((run) => alice.exists(`.runbook/runs/${run}/shared.json`)));
  });
}

const FORMAT_2 = fs.readFileSync(new URL('../fixtures/format_2.sql', import.meta.url), 'utf8');
for (const [format, sql] of [[1, `${FORMAT_2}DROP TABLE nonce; PRAGMA user_version = 1;`], [2, FORMAT_2]]) {
  test(`a store of format ${format} moves, and its unfinished run resumes in the database`, async (t) => {
    const own = await db.database(`format${format}`);
    const project = localProject(t, 'old');
    fs.mkdirSync(project.path('.runbook'), { mode: 0o700 });
    project.execute(sql);
    project.write('deploy.lua', project.query('SELECT CAST(content AS TEXT) FROM blob')[0][0][0]);
    const runs = await listRuns(project);
    await move(project, 0, own);
    project.env.RUNBOOK_STATE = own.url();
    assert.deepEqual(await listRuns(project), runs);
    await project.exits(0, 'resume', '3d55-cool-cat', '--approve', 'announce');
    assert.equal(await project.exits(0, 'state', 'version'), '3\n');
    await project.exits(0, 'doctor');
  });
}

test('every kind of event of format 1 is copied, and a damaged journal stays as it is', async (t) => {
  const project = localProject(t, 'events');
  fs.mkdirSync(project.path('.runbook'), { mode: 0o700 });
  project.execute(fs.readFileSync(new URL('../../journal/fixtures/format_1.sql', import.meta.url)));
  const damaged = await put(project, 'a', '1');
  project.execute('DELETE FROM event WHERE id = (2 << 40) + 2');
  assert.match(await move(project), new RegExp(`^warning: the journal of run ${damaged} is damaged.*\nMoved 2 runs`));
  project.env.RUNBOOK_STATE = db.url();
  await project.exits(0, 'show', '7f3a-lucky-heron');
  assert.match(await project.exits(40, 'doctor'), /event 2: it is missing[^]*\n1 problem/);
});

test('signed transactions are encrypted, and an open payment is not made twice', async (t) => {
  const project = localProject(t, 'payments');
  const { url } = await startAnvil(project);
  const sent = await fundAccount(project, url);
  project.write('pay.lua', `local chain = require('eth').chain { url = '${url}', key = secret('key', { env = 'KEY' }) }
step('pay', function() chain:transfer { to = '0x${'12'.repeat(20)}', value = 1000 } end)`);
  await project.run(0, 'pay.lua');
  await rpc(url, 'evm_setAutomine', false);
  const paying = project.start(runbook, 'run', 'pay.lua');
  await waitUntil(async () => (await rpc(url, 'txpool_status')).pending === '0x1', { process: paying });
  paying.child.kill('SIGKILL');
  await paying.ended;
  const [intents] = project.query('SELECT intent FROM nonce UNION ALL SELECT intent FROM intent');
  const raw = intents.map(([text]) => /"raw":"0x(\w+)"/.exec(text)[1]);
  assert.equal(raw.length, 2);
  await waitUntil(async () => !(await project.exits(0, 'doctor')).includes('still exiting'));

  await move(project);
  const dump = await db.dump();
  assert.ok(raw.every((bytes) => !dump.includes(bytes)));
  assert.equal(await db.sql('SELECT (SELECT count(*) FROM runbook.nonce), count(*) FROM runbook.intent'), '1|1');
  project.env.RUNBOOK_STATE = db.url();
  await rpc(url, 'anvil_dropAllTransactions');
  await rpc(url, 'evm_setAutomine', true);
  await project.exits(0, 'resume');
  assert.equal(await sent(), 2);
  await project.exits(0, 'doctor');
  delete project.env.RUNBOOK_STATE_KEY;
  await project.exits(0, 'doctor');
});

test('refuses while a run or its commands are executing; a service stays findable', async (t) => {
  const project = localProject(t, 'busy');
  project.write('serve.lua', "step('up', function() require('service').start { 'sleep', '120', name = 's' } end)");
  const serving = await project.run(0, 'serve.lua');
  project.write('slow.lua', SLOW.replace('touch begun', 'trap "" INT TERM; touch begun'));
  const slow = project.start(runbook, 'run', 'slow.lua');
  try {
    await waitUntil(() => project.exists('begun'), { process: slow });
    assert.match(await move(project, 50), /RB5012.*is being executed by pid/);
    slow.child.kill('SIGKILL');
    await waitUntil(() => slow.hasEnded);
    assert.match(await move(project, 50), /RB5012.*still exiting/);
    project.write('go', '');
    await waitUntil(async () => !(await project.exits(0, 'doctor')).includes('still exiting'));
    await move(project);
    project.env.RUNBOOK_STATE = db.url();
  } finally {
    project.write('go', '');
    assert.match(await project.exits(0, 'services', 'stop', serving, 's'), /service s stopped/);
  }
});

test('waits for the reaper of a run that has just ended', async (t) => {
  const project = localProject(t, 'just-ended');
  project.write('late.lua', `step('work', function() require('process').run { 'true' } end)
    wait_until('go', { every = '20ms', timeout = '1m' }, function() return require('fs').exists 'go' end)`);
  const engine = project.start(runbook, 'run', 'late.lua');
  await waitUntil(() => /ok +work/.test(engine.output), { process: engine });
  const reaper = Number(/pid (\d+)/.exec(await project.sh('cat .runbook/runs/*/children.lock'))[1]);
  process.kill(reaper, 'SIGSTOP');
  project.write('go', '');
  await waitUntil(() => engine.child.exitCode !== null);
  setTimeout(() => process.kill(reaper, 'SIGCONT'), 200);
  await move(project);
});

test('a missing key, a wrong key or a copied directory leaves the source usable', async (t) => {
  const project = localProject(t, 'keys');
  assert.match(await move(project, 50), /RB5012.*no store to move/);
  assert.match(await project.exits(2, 'store', 'move'), /--to postgres:/);
  project.write('job.lua', JOB);
  const run = await project.run(0, 'job.lua', '-p', 'tag=a');
  delete project.env.RUNBOOK_PROJECT;
  assert.match(await move(project, 2), /the project has no name/);
  project.env.RUNBOOK_PROJECT = 'keys';
  const copy = localProject(t, 'copy');
  fs.cpSync(project.path('.runbook'), copy.path('.runbook'), { recursive: true });
  await put(sharedProject(t, db, 'keys'), 'a', '1');
  const key = project.env.RUNBOOK_STATE_KEY;
  for (const wrong of ['', '7b'.repeat(32)]) {
    project.env.RUNBOOK_STATE_KEY = wrong;
    assert.match(await move(project, 50), /RB5010/);
    assert.deepEqual(await listRuns(project), [[run, 'ok']]);
  }
  project.env.RUNBOOK_STATE_KEY = key;
  await move(project);
  assert.match(await move(copy, 50), new RegExp(`RB5012.*project keys in the database already has run ${run}`));
  assert.equal(await db.sql("SELECT count(*) FROM runbook.project WHERE name LIKE '.moving%' OR name = 'copy'"), '0');
});

test('merges into a project that has runs, once the suggested commands have removed the conflicts', async (t) => {
  const [local, shared] = [localProject(t, 'merged'), sharedProject(t, db, 'merged', 'bob')];
  for (const [project, value] of [[shared, 'theirs'], [local, 'ours']]) {
    await put(project, 'both', value);
    await put(project, 'same', '1');
    await put(project, value, '1');
    project.write('lock.lua', "recipe { lock = 'site' }\ngate('go')");
    await project.run(10, 'lock.lua');
    project.write('night.lua', "gate('go')");
    await project.run(10, 'night.lua', '--once-for', 'monday');
  }
  local.env.RUNBOOK_STATE = db.url();
  local.install('runbook', `exec '${runbook}' "$@"`);
  for (const conflict of [/hold the same lock/, /same --once-for value/, /"both" has a different value/]) {
    const output = await local.exits(50, 'store', 'move');
    assert.match(output, /RB5012/);
    assert.match(output, conflict);
    await local.sh(/: (runbook (state|cancel) .*)/.exec(output)[1]);
  }
  await local.exits(0, 'store', 'move');
  const state = JSON.parse(await shared.exits(0, 'state', '-o', 'json')).map(({ key, value }) => `${key}=${value}`);
  assert.deepEqual(state, ['both=theirs', 'ours=1', 'same=1', 'theirs=1']);
  assert.match(await shared.exits(0, 'state', 'both', '--history'), /theirs.*\n.*removed.*\n.*ours/);
  assert.equal((await listRuns(shared)).length, 11);
  await shared.exits(0, 'doctor');
});

test('two spellings of a lock conflict', async (t) => {
  const [local, shared] = [localProject(t, 'spellings'), sharedProject(t, db, 'spellings', 'bob')];
  local.write('pay.lua', lockingAddress('ab'));
  shared.write('pay.lua', lockingAddress('AB'));
  const [ours, theirs] = [await local.run(10, 'pay.lua'), await shared.run(10, 'pay.lua')];
  assert.match(await move(local, 50), new RegExp(`RB5012.*run ${ours} and run ${theirs} .*hold the same lock`));
  await shared.exits(0, 'resume', '--approve', 'go');
  await move(local);
  local.env.RUNBOOK_STATE = db.url();
  assert.match(await local.exits(12, 'resume', '--approve', 'go'), new RegExp(`RB1235.*older than the successful run ${theirs}`));
  await local.exits(0, 'resume', '--approve', 'go', '--accept-changes');
  await local.exits(0, 'doctor');
});

test('a store in another directory moves only with the runs of one project', async (t) => {
  const [project, other] = [localProject(t, 'elsewhere'), localProject(t, 'elsewhere')];
  for (const each of [project, other]) each.env.RUNBOOK_STATE = project.path('state');
  await put(project, 'a', '1');
  await put(other, 'b', '1');
  assert.match(await move(project, 50), new RegExp(`RB5012.*belongs to the project in ${other.root}`));
  other.env.RUNBOOK_STATE = other.path('state');
  const run = await put(other, 'b', '1');
  await move(other);
  assert.deepEqual(await listRuns(sharedProject(t, db, 'elsewhere')), [[run, 'ok']]);
});

test('the temporary files of a store in another directory follow their run', async (t) => {
  const project = localProject(t, 'temporary');
  project.env.RUNBOOK_STATE = project.path('state');
  project.write('temp.lua', `local fs = require 'fs'
    local file = step('dump', function()
      local path = fs.temp() .. '/dump'
      fs.write(path, 'rows')
      return path
    end)
    gate 'go'
    step('use', function() fs.write('copy', fs.read(file)) end)`);
  await project.run(10, 'temp.lua');
  await move(project);
  await project.sh('rm -r state');
  project.env.RUNBOOK_STATE = db.url();
  await project.exits(0, 'resume', '--approve', 'go');
  assert.equal(project.read('copy'), 'rows');
});

test('a copy that is ahead of the moved store names the runs that the database lacks', async (t) => {
  const [project, copy] = [localProject(t, 'diverged'), localProject(t, 'diverged')];
  const unchanged = await put(project, 'a', '1');
  project.write('wait.lua', "gate 'go'");
  const continued = await project.run(10, 'wait.lua');
  await project.sh(`cp -a .runbook wait.lua '${copy.root}'`);
  await copy.exits(0, 'resume', '--approve', 'go');
  const added = await put(copy, 'b', '1');
  await move(project);
  copy.env.RUNBOOK_STATE = db.url();
  const output = await move(copy, 50);
  assert.match(output, new RegExp(`RB5012.*could be repeated: ${added}, ${continued}`));
  assert.ok(!output.includes(unchanged), output);
  const review = /runbook (status .*)/.exec(output)[1].split(' ');
  assert.match(await copy.exits(0, ...review), new RegExp(added));
});

for (const side of ['local', 'shared']) {
  test(`a merge does not supersede an unfinished run of the ${side} store`, async (t) => {
    const [local, shared] = [localProject(t, `hidden-${side}`), sharedProject(t, db, `hidden-${side}`, 'bob')];
    const [older, newer] = side === 'local' ? [local, shared] : [shared, local];
    for (const project of [older, newer]) project.write('wait.lua', "gate 'go'");
    await older.run(10, 'wait.lua'); // superseded in its own store, so no conflict
    await older.run(0, 'wait.lua', '--fresh', '--approve', 'go');
    const run = await older.run(10, 'wait.lua');
    await newer.run(0, 'wait.lua', '--approve', 'go');
    assert.match(await move(local, 50), new RegExp(`run ${run} is unfinished, and a newer run`));
    await older.exits(0, 'resume', run, '--approve', 'go');
    await move(local);
  });
}

test('status and resume suggest the move while the shared store is empty', async (t) => {
  const project = localProject(t, 'forgotten');
  project.write('wait.lua', "gate 'go'");
  await project.run(10, 'wait.lua');
  project.env.RUNBOOK_STATE = db.url();
  for (const command of ['status', 'resume']) assert.match(await project.exits(2, command), /runbook store move/);
});

test('a recipe of a shared project does not start in a local store from outside the project', async (t) => {
  const parent = localProject(t, 'outside');
  parent.write('ops/runbook.yaml', `version: 1\nstate: ${db.url()}\nproject: outside\n`);
  parent.write('ops/recipes/wait.lua', "gate 'go'");
  const output = await parent.exits(50, 'run', 'ops/recipes/wait.lua');
  assert.match(output, new RegExp(`RB5011[^]*cd ${parent.path('ops')}`));
  assert.equal(parent.exists('.runbook'), false);
  await parent.exits(10, 'run', 'ops/recipes/wait.lua', '--state', /--state (\S+)/.exec(output)[1]);
});
