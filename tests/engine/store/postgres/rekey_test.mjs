// `runbook store rekey`. Schedules and cluster runs: ../../cluster/key_rotation_test.mjs.
import assert from 'node:assert/strict';
import { createDecipheriv, createHmac } from 'node:crypto';
import { after, test } from 'node:test';

import { Project, runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { rpc, start as startAnvil } from '../../../conformance/systems/eth.mjs';
import { STATE_KEY as OLD, startPostgres } from '../../../support/postgres.mjs';
import { exits, newestRun } from './outcomes.mjs';

const server = await startPostgres({ after });
let databases = 0;

const NEW = 'c4'.repeat(32);
const BOTH = `${NEW},${OLD}`;
const derived = (key, purpose) => createHmac('sha256', Buffer.from(key, 'hex')).update(purpose).digest();
const idOf = (key) => derived(key, 'id').toString('hex', 0, 4);
const RETIRED = new RegExp(`Key ${idOf(OLD)} is retired`);
const FIX = new RegExp(`RB5010[^]*retired key ${idOf(OLD)}[^]*get key ${idOf(NEW)}`);
const ACCOUNT = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80';
const RECEIVER = `0x${'12'.repeat(20)}`;

// The file grows, so it is stored in two parts.
const KEEPS = `local fs, process = require 'fs', require 'process'
  local kept = step('make', function() return process.run { 'printenv', 'MADE', keep = 'kept' }.stdout end)
  local directory = step('directory', function() return fs.temp() end)
  local function shell(name, script)
    step(name, function() process.run { 'sh', '-c', script, env = { K = kept, F = directory .. '/file' } } end)
  end
  shell('write', 'echo one >$F')
  shell('append', 'echo two >>$F')
  gate 'change'
  shell('edit', 'touch editing; while test -e hold; do sleep 0.05; done; sed -i s/one/three/ $F')
  gate 'go'
  shell('use', 'echo $K $(cat $F) >used')`;
const PAYS = `local chain = require('eth').chain { url = env 'NODE', key = secret('account', { env = 'ACCOUNT' }), confirmations = 1 }
  step('pay', function() chain:transfer { to = '${RECEIVER}', value = 1000 } end)`;

/** Returns a new database, and functions that create a checkout for each command. */
async function team(t, env = {}) {
  const db = await server.database(`rekey${++databases}`);
  const machine = (keys, database = db) => {
    const project = database.checkout(t, 'alice', { RUNBOOK_STATE_KEY: keys, MADE: 'kept-4Bn7-value', ACCOUNT, ...env });
    project.write('keeps.lua', KEEPS);
    project.write('pays.lua', PAYS);
    return project;
  };
  return {
    db,
    machine,
    rekey: (...patterns) => exits(patterns.includes(RETIRED) ? 0 : 12, machine(BOTH).runbook('store', 'rekey'), ...patterns),
    async start(project = machine(OLD)) {
      await exits(10, project.runbook('run', 'keeps.lua'));
      return newestRun(db, project);
    },
    async finish(run, project = machine(NEW)) {
      await exits(0, project.runbook('resume', run, '--approve', 'change', '--approve', 'go'));
      assert.equal(project.read('used'), 'kept-4Bn7-value three two\n');
    },
    /** Pauses a command before a statement. Returns a function that lets it end. */
    async pause(statement, keys, ...args) {
      const proxy = await db.proxy();
      const held = proxy.faults.holdBefore(statement);
      const project = machine(keys, proxy);
      project.env.RUNBOOK_LEASE_DURATION = '2m';
      const command = project.start(runbook, ...args);
      assert.equal(await Promise.race([held, command.ended]), undefined, command.output);
      return () => {
        proxy.faults.heal();
        return command.ended;
      };
    },
  };
}

/** Returns the encrypted rows in plain text. Throws unless all of them have this key. */
async function decryptedRows(db, key) {
  const decrypt = (data, context) => {
    const cipher = createDecipheriv('aes-256-gcm', derived(key, 'cipher'), data.subarray(5, 17));
    cipher.setAAD(Buffer.from(context)).setAuthTag(data.subarray(-16));
    return Buffer.concat([cipher.update(data.subarray(17, -16)), cipher.final()]).toString();
  };
  const text = await db.sql(`SELECT concat_ws(' ', 'file', run, start, encode(name, 'escape')), encode(data, 'hex')
      FROM runbook.file JOIN runbook.file_part USING (run, name) WHERE is_encrypted ORDER BY 1;
    SELECT encode(intent, 'escape') FROM runbook.intent ORDER BY run, call;
    SELECT encode(intent, 'escape') FROM runbook.nonce ORDER BY nonce`);
  return text.replace(/^(file .*)\|(\w+)$/gm, (_, context, data) => context + decrypt(Buffer.from(data, 'hex'), context))
    .replace(/encrypted:([^"]+)/g, (_, data) => decrypt(Buffer.from(data, 'base64'), 'transaction'));
}

const rowsOf = (db, ...tables) => db.sql(tables.map((table) => `SELECT t::text FROM runbook.${table} t ORDER BY 1;`).join(''));

test('a waiting run continues with the new key alone, and the retired key cannot write', async (t) => {
  const { db, machine, rekey, start, finish } = await team(t);
  const first = machine(OLD);
  const run = await start(first);
  const neighbour = machine(OLD);
  neighbour.env.RUNBOOK_PROJECT = 'other';
  const other = await start(neighbour);
  const partsOfOther = () => db.sql(`SELECT * FROM runbook.file_part WHERE run = '${other}' ORDER BY name, start`);
  const before = await partsOfOther();
  await exits(0, machine(BOTH).runbook('doctor'), new RegExp(`old key ${idOf(OLD)} is needed by run ${run}[^]*store rekey`));
  await rekey(/Re-encrypted [1-9] files/, RETIRED);
  await rekey(/Re-encrypted 0 files/, RETIRED);
  for (const keys of [OLD, `${OLD},${NEW}`]) await exits(50, machine(keys).runbook('resume', run), FIX);
  await exits(40, first.runbook('doctor'), FIX);
  await exits(0, first.runbook('runs'), new RegExp(run));
  assert.doesNotMatch(await exits(0, machine(NEW).runbook('doctor')), /rotation/);
  first.env.RUNBOOK_STATE_KEY = NEW;
  await finish(run, first);
  assert.equal(await partsOfOther(), before);
  await finish(other, neighbour);
});

test('a rekey that is killed after any statement and repeated equals an uninterrupted one', async (t) => {
  const { db, machine, rekey, start, finish } = await team(t, { NODE: (await startAnvil(new Project(t))).url });
  const run = await start();
  await exits(0, machine(OLD).runbook('run', 'pays.lua'));
  const [plain, journals] = [await decryptedRows(db, OLD), await rowsOf(db, 'run', 'event_batch', 'blob')];
  assert.match(plain, /"secrets":[^]*"raw":"0x/);
  const restore = await db.backUp();
  const outcome = async () => {
    await rekey(RETIRED);
    assert.deepEqual([await decryptedRows(db, NEW), await rowsOf(db, 'run', 'event_batch', 'blob')], [plain, journals]);
    return rowsOf(db, 'project', 'retired_key', 'file');
  };
  const expected = await outcome();
  for (let point = 1, last = ''; !last.includes('retire_key('); ++point) {
    await restore();
    const proxy = await db.proxy();
    let statements = 0;
    const committed = proxy.faults.dropAcknowledgement({
      test: (request) => /runbook\.\w+\(/.test(request) && ++statements === point && (last = request),
    });
    const killed = machine(BOTH, proxy).start(runbook, 'store', 'rekey');
    assert.equal(await Promise.race([committed, killed.ended]), undefined, killed.output);
    killed.child.kill('SIGKILL');
    await killed.ended;
    if (await rowsOf(db, 'retired_key')) assert.equal(await decryptedRows(db, NEW), plain);
    assert.equal(await outcome(), expected, `killed after statement ${point}`);
  }
  await finish(run);
});

test('a pending payment keeps its key until the run ends, and is paid once', async (t) => {
  const { url } = await startAnvil(new Project(t));
  const { db, machine, rekey } = await team(t, { NODE: url });
  await rpc(url, 'evm_setAutomine', false);
  const payer = machine(OLD);
  const engine = payer.start(runbook, 'run', 'pays.lua');
  await waitUntil(async () => Number((await rpc(url, 'txpool_status')).pending), { process: engine });
  engine.child.kill('SIGKILL');
  await engine.ended;
  await db.sql('SELECT runbook.release_run(run, token) FROM runbook.run_lease'); // instead of waiting for the expiry
  await rpc(url, 'anvil_dropAllTransactions');
  await rpc(url, 'evm_setAutomine', true);

  const run = await newestRun(db, payer);
  const named = new RegExp(`needed by:?\\s+run ${run} of pays.lua \\(.*signed transactions`);
  await rekey(/and 1 signed transaction /, named);
  await exits(40, machine(NEW).runbook('doctor'), named, /^1 problem/m);
  // Another run sends the re-encrypted transaction before its own.
  const colleague = machine(NEW);
  colleague.write('other.lua', PAYS.replace('1000', '1'));
  await exits(0, colleague.runbook('run', 'other.lua'));
  const balance = async () => Number(await rpc(url, 'eth_getBalance', RECEIVER, 'latest'));
  assert.equal(await balance(), 1001);
  await exits(0, machine(BOTH).runbook('resume', run));
  assert.equal(await balance(), 1001);
  await rekey(RETIRED);
  for (const command of [['doctor'], ['status', run], ['run', 'pays.lua']]) await exits(0, machine(NEW).runbook(...command));
  assert.equal(await balance(), 2001);
});

test('the recorded calls of a failed step keep their key until the run is cancelled', async (t) => {
  const { db, machine, rekey } = await team(t);
  const project = machine(OLD);
  project.write('fails.lua', `step('s', function()
      require('fs').write('copy', require('fs').read 'pays.lua')
      fail 'not today'
    end)`);
  await exits(1, project.runbook('run', 'fails.lua'));
  await rekey(/still needed by:\s+run \S+ of fails.lua \(recorded calls\)/);
  await exits(0, project.runbook('cancel', await newestRun(db, project)));
  await rekey(RETIRED);
});

test('the encrypted input of an operator who was killed keeps its key until the run reads it', async (t) => {
  const { db, machine, rekey, start, finish } = await team(t);
  const project = machine(OLD);
  project.env.RUNBOOK_LEASE_DURATION = '2m';
  const run = await start(project);
  project.write('hold', '');
  const session = project.start(runbook, 'resume', run, '--approve', 'change');
  await waitUntil(() => project.exists('editing'), { process: session });
  const proxy = await db.proxy();
  const held = proxy.faults.holdBefore(/put_message\(/);
  const operator = project.start(runbook, 'approve', run, 'go', '--comment', 'late', '--state', proxy.url());
  assert.equal(await Promise.race([held, operator.ended]), undefined, operator.output);
  operator.child.kill('SIGKILL');
  await project.sh('rm hold');
  await exits(10, session.ended);
  proxy.faults.heal();
  await waitUntil(() => rowsOf(db, 'message'));
  await rekey(/\(unread input\)/);
  await finish(run, machine(BOTH));
  await rekey(RETIRED);
});

test('an executing run is left alone, and keeps the key from being retired', async (t) => {
  const { machine, rekey, start, finish } = await team(t);
  const project = machine(OLD);
  const run = await start(project);
  project.write('hold', '');
  const session = project.start(runbook, 'resume', run, '--approve', 'change');
  await waitUntil(() => project.exists('editing'), { process: session });
  await rekey(/Re-encrypted 0 files/, new RegExp(`run ${run} \\(executing`));
  await project.sh('rm hold');
  await exits(10, session.ended);
  await rekey(RETIRED);
  await finish(run);
});

for (const [statement, outcome] of [['rekey_file_part', /is still needed/], ['retire_key', /may still be needed/]]) {
  test(`a session that writes with the old key just before ${statement} loses nothing`, async (t) => {
    const { machine, rekey, start, finish, pause } = await team(t);
    const run = await start();
    const proceed = await pause(new RegExp(`${statement}\\(`), BOTH, 'store', 'rekey');
    await exits(10, machine(`${OLD},${NEW}`).runbook('resume', run, '--approve', 'change'));
    await exits(12, proceed(), outcome);
    await rekey(RETIRED);
    await finish(run);
  });
}

test('a process that opened the store before the key was retired cannot start a session', async (t) => {
  const { rekey, start, pause } = await team(t);
  const proceed = await pause(/take_run\(/, `${OLD},${NEW}`, 'resume', await start());
  await rekey(RETIRED);
  await exits(50, proceed(), FIX);
});

test('a rekey stops when another one has brought a newer key', async (t) => {
  const { machine, start, finish, pause } = await team(t);
  const run = await start();
  const newest = 'd5'.repeat(32);
  const proceed = await pause(/rekey_file_part\(/, BOTH, 'store', 'rekey');
  await exits(0, machine(`${newest},${BOTH}`).runbook('store', 'rekey'), RETIRED);
  await exits(50, proceed(), /newest key/);
  await finish(run, machine(newest));
});

test('missing keys, the wrong order and damaged data retire nothing', async (t) => {
  const { db, machine, start } = await team(t);
  const rekeyWith = (keys, code, pattern) => exits(code, machine(keys).runbook('store', 'rekey'), pattern);
  await exits(2, new Project(t).runbook('store', 'rekey'), /the store is local/);
  await rekeyWith(BOTH, 2, /has no project test/);
  const run = await start();
  await rekeyWith(undefined, 50, /NEW,OLD/);
  await rekeyWith(NEW, 50, /NEW,OLD/);
  await exits(40, machine(NEW).runbook('doctor'), /NEW,OLD[^]*--replace-key/);
  await rekeyWith(`${OLD},${NEW}`, 0, new RegExp(`warning: .*does not use key ${idOf(NEW)}.*list it first`));
  await db.sql("UPDATE runbook.file_part SET data = data || 'x' WHERE name LIKE '%/file'");
  await rekeyWith(BOTH, 50, new RegExp(`RB5004[^]*run ${run} is damaged`));
  await rekeyWith(`${OLD},${NEW}`, 50, /list the newest key first/);
  await rekeyWith(NEW, 12, new RegExp(`still needed by:\\s+run ${run}[^]*list key ${idOf(OLD)}`));
  assert.equal(await rowsOf(db, 'retired_key'), '');
});
