// The team key: what it protects, which runs need it, and its rotation.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { rpc, start as startAnvil } from '../../../conformance/systems/eth.mjs';
import { STATE_KEY, startPostgres } from '../../../support/postgres.mjs';
import { assertAbsent, exits, newestRun, recordMessages } from './outcomes.mjs';

const db = await startPostgres({ after });
await recordMessages(db);

const NO_KEY = { RUNBOOK_STATE_KEY: undefined };
const NEW_KEY = Buffer.from('a new team key of 32 bytes, ok?!').toString('base64');
const ANVIL_KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80';
const KEEPS = `local process = require 'process'
  local kept = step('make', function() return process.run { 'printenv', 'MADE', keep = 'kept' }.stdout end)
  gate 'go'
  step('use', function() process.run { 'sh', '-c', 'printf %s "$K" > used', env = { K = kept } } end)`;

function checkout(t, role, recipe, env = {}) {
  const project = db.checkout(t, role, { RUNBOOK_PROJECT: t.name.replace(/\W+/g, '-').slice(0, 50), ...env });
  project.write('r.lua', recipe);
  return project;
}

test('secrets reach a second checkout, and a dump contains none of them', async (t) => {
  const values = {
    declared: 'declared-7Hq2-value', kept: 'kept-9Zx4-value', typed: 'typed-3Lm8-value', url: 'url-5Tt1-password',
    file: 'scratch-2Wd6-content', password: 'database-8Rk3-password', key: STATE_KEY, account: ANVIL_KEY.slice(2),
  };
  const recipe = `local eth, fs, process = require 'eth', require 'fs', require 'process'
    local params = recipe { params = { site = param.url {}, node = param.string {} } }
    local declared = secret('declared', { env = 'DECLARED' })
    local kept = step('make', function() return process.run { 'printenv', 'MADE', keep = 'kept' }.stdout end)
    local scratch = step('scratch', function()
      local folder = fs.temp()
      process.run { 'sh', '-c', 'printenv SCRATCH > "$0/note"', folder }
      return folder
    end)
    local chain = eth.chain { url = params.node, key = secret('account', { env = 'ACCOUNT' }) }
    output { hash = step('pay', function() return chain:transfer { to = '0x${'11'.repeat(20)}', value = 1000 }.hash end) }
    local answer = ask('login', { password = param.secret {} })
    step('use', function()
      local env = { A = declared, B = kept, C = answer.password, D = params.site }
      local printed = process.run { 'sh', '-c', 'printenv A B C D PGPASSWORD COPY | tee used; cp "$0/note" .', scratch, env = env }
      attach 'used'
      return printed.stdout
    end)`;
  const env = { DECLARED: values.declared, ACCOUNT: ANVIL_KEY, PGPASSWORD: values.password, COPY: STATE_KEY };
  const alice = checkout(t, 'alice', recipe, { ...env, MADE: values.kept, SCRATCH: values.file });
  const { url } = await startAnvil(alice);
  const site = `https://ada:${values.url}@example.com/`;
  await exits(10, alice.runbook('run', 'r.lua', '-p', `site=${site}`, '-p', `node=${url}`));
  const run = await newestRun(db, alice);
  const waiting = await db.dump();
  const keyless = checkout(t, 'carol', recipe, { ...env, ...NO_KEY });
  await exits(50, keyless.runbook('answer', run, 'login', `password=${values.typed}`), /RB5010/);
  await exits(50, keyless.runbook('resume', run), /RB5010/);
  await exits(0, checkout(t, 'carol', '').runbook('answer', run, 'login', `password=${values.typed}`));

  const bob = checkout(t, 'bob', recipe, env);
  const output = await exits(0, bob.runbook('resume', run));
  assert.deepEqual(bob.lines('used'), [values.declared, values.kept, values.typed, site, values.password, STATE_KEY]);
  assert.deepEqual(bob.lines('note'), [values.file]);
  const hash = /hash: (0x\w{64})/.exec(output)[1];
  values.signature = (await rpc(url, 'eth_getTransactionByHash', hash)).r.slice(2);
  const dump = await db.dump();
  assert.match(dump, /"raw":"encrypted:/);
  assert.match(dump, /\[secret RUNBOOK_STATE_KEY\]/);
  assertAbsent(waiting + dump + output, values);

  const shown = [
    await exits(0, keyless.runbook('status', run), /login/),
    await exits(0, keyless.runbook('show', run), /Context/),
    await exits(0, keyless.runbook('show', run, 'pay'), new RegExp(hash)),
    await exits(0, keyless.runbook('show', run, 'use'), /\[secret kept\]/),
    await exits(0, keyless.runbook('logs', run, 'use'), /\[secret PGPASSWORD\]/),
    await exits(0, keyless.runbook('report', run), /used/),
  ];
  assertAbsent(shown.join(''), values);
});

test('without a key, a run fails before the call that needs it', async (t) => {
  const project = checkout(t, 'alice', '', { ...NO_KEY, ACCOUNT: ANVIL_KEY });
  const { url } = await startAnvil(project);
  project.install('devspace', 'touch acted');
  project.write('kubeconfig', '{}');
  const calls = {
    keep: `require('process').run { 'sh', '-c', 'touch acted; echo a-new-token', keep = 'token' }`,
    derived: `require('crypto').base58_encode(secret('account', { env = 'ACCOUNT' }))`,
    temp: `require('fs').temp()`,
    purge: `require('devspace').purge { context = 'c', namespace = 'n', kubeconfig = 'kubeconfig' }`,
    answer: `ask('login', { password = param.secret {} })`,
    payment: `require('eth').transfer {
      url = '${url}', key = secret('account', { env = 'ACCOUNT' }), to = '0x${'11'.repeat(20)}', value = 1 }`,
  };
  for (const [name, call] of Object.entries(calls)) {
    project.write(`${name}.lua`, `step('act', function() ${call} end)`);
    await exits(50, project.runbook('run', `${name}.lua`), /RB5010[^]*RUNBOOK_STATE_KEY/);
  }
  assert.ok(!project.exists('acted'));
  assert.equal(await rpc(url, 'eth_blockNumber'), '0x0');
  for (const name of ['keep', 'derived', 'temp', 'payment']) {
    assert.doesNotMatch((await project.runbook('plan', `${name}.lua`)).output, /RB5010/);
  }

  const before = await newestRun(db, project);
  project.write('url.lua', 'recipe { params = { site = param.url {} } }');
  await exits(50, project.runbook('run', 'url.lua', '-p', 'site=https://ada:a-password@example.com/'), /RB5010/);
  assert.equal(await newestRun(db, project), before);

  project.env.RUNBOOK_STATE_KEY = STATE_KEY;
  await exits(0, project.runbook('run', 'keep.lua', '--continue'));
  assert.ok(project.exists('acted'));
});

test('a run with only declared secrets needs no key, even if a command prints one encoded', async (t) => {
  const project = checkout(t, 'alice', `local process = require 'process'
    local env = { T = secret('token', { env = 'TOKEN' }) }
    local encoded = step('encode', function() return process.run { 'sh', '-c', 'printf %s "$T" | base64', env = env }.stdout end)
    step('use', function() process.run { 'sh', '-c', 'base64 -d > used', stdin = encoded } end)`,
  { ...NO_KEY, TOKEN: 'token-6Yp0-value-1' });
  await exits(0, project.runbook('run', 'r.lua'));
  assert.equal(project.read('used'), project.env.TOKEN);
  assertAbsent(await db.dump(), { token: project.env.TOKEN });
});

test('a key is rotated by listing both, and a wrong key changes nothing', async (t) => {
  const withKey = (key) => checkout(t, 'alice', KEEPS, { RUNBOOK_STATE_KEY: key, MADE: 'kept-4Bn7-value' });
  const old = withKey(STATE_KEY);
  await exits(10, old.runbook('run', 'r.lua'));
  const before = await newestRun(db, old);
  await exits(50, withKey(NEW_KEY).runbook('resume', before, '--approve', 'go'), /RB5010[^]*NEW,OLD/);
  const malformed = await exits(50, withKey(STATE_KEY.slice(2)).runbook('resume', before), /RB5010[^]*not 32 bytes/);
  assertAbsent(malformed, { key: STATE_KEY.slice(2) });

  const both = withKey(`${NEW_KEY},${STATE_KEY}`);
  await exits(0, both.runbook('resume', before, '--approve', 'go'));
  assert.equal(both.read('used').trim(), 'kept-4Bn7-value');
  await exits(10, both.runbook('run', 'r.lua'));
  const afterwards = await newestRun(db, both);
  await exits(50, old.runbook('resume', afterwards), /RB5010[^]*lists only/);
  await exits(10, withKey(`${STATE_KEY},${NEW_KEY}`).runbook('resume', afterwards));
  await exits(10, both.runbook('resume', afterwards)); // each session encrypts the secrets with its first key
  await exits(0, old.runbook('approve', afterwards, 'go', '--comment', 'with the old key'));
  const rotated = withKey(NEW_KEY);
  await exits(0, rotated.runbook('resume', afterwards));
  assert.equal(rotated.read('used').trim(), 'kept-4Bn7-value');
});

test("commands and services lack the key, and the store's secrets are masked in their output", async (t) => {
  const values = { first: NEW_KEY, second: STATE_KEY, password: 'database-8Rk3-password' };
  const project = checkout(t, 'alice', `local process, service = require 'process', require 'service'
    step('serve', function()
      service.start { 'sh', '-c', 'env > service.env; cat copies; touch served; exec sleep 60', name = 'printer' }
    end)
    finally(function() service.stop 'printer' end)
    step('print', function()
      process.run { 'sh', '-c', 'env > command.env; until [ -e served ]; do sleep 0.05; done; cat copies >&2; exit 3', reads = true }
    end)`, { RUNBOOK_STATE_KEY: `${NEW_KEY},${STATE_KEY}`, PGPASSWORD: values.password });
  project.write('copies', `${Object.values(values).join('\n')}\n`);
  const output = await exits(1, project.runbook('run', 'r.lua'), /\[secret RUNBOOK_STATE_KEY\]/, /\[secret PGPASSWORD\]/);
  const logs = await project.sh('cat .runbook/runs/*/services/*.log');
  await exits(0, project.runbook('cancel', '@last'));
  for (const file of ['command.env', 'service.env']) {
    assert.match(project.read(file), /^RUNBOOK_PROJECT=/m);
    assert.doesNotMatch(project.read(file), /RUNBOOK_STATE_KEY/);
  }
  assert.match(logs, /\[secret RUNBOOK_STATE_KEY\]/);
  assertAbsent(output + logs + await db.dump(), values);
});

test('the reaper masks the key in the final output of a command', async (t) => {
  const project = checkout(t, 'alice', `step('hold', function() require('process').run { 'hold' } end)`);
  project.write('copy', `last words: ${STATE_KEY}\n`);
  project.install('hold', `trap 'cat copy; exit' INT TERM; touch held; while :; do sleep 0.05; done`);
  const engine = project.start(runbook, 'run', 'r.lua');
  await waitUntil(() => project.exists('held'), { seconds: 30, process: engine });
  engine.child.kill('SIGKILL');
  const run = await newestRun(db, project);
  const released = () => db.sql(`SELECT 1 FROM runbook.run_lease WHERE run = '${run}' AND owner IS NULL`);
  await waitUntil(released, { seconds: 30 });
  await exits(0, checkout(t, 'bob', '', NO_KEY).runbook('logs', run, 'hold'), /last words: \[secret RUNBOOK_STATE_KEY\]/);
  assertAbsent(await db.dump(), { key: STATE_KEY });
});
