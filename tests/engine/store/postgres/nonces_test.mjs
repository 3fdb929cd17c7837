// Nonces in a shared store: several hosts and projects use one account, on one chain or on local chains of their own.
// All hosts use one loopback URL. A gateway behind it chooses the chain by a header, as if each host had its own node.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { Project, runbook, top } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { rpc } from '../../../conformance/systems/eth.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { exits, newestRun } from './outcomes.mjs';

const db = await startPostgres({ after });
const packages = join(top, 'examples/node_modules/@foundry-rs');
const anvil = join(packages, readdirSync(packages).find((name) => name.startsWith('anvil-')), 'bin/anvil');
const ACCOUNT = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80';
const SENDER = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
const RECIPE = `local chain = require('eth').chain {
    url = env 'NODE', headers = { ['x-chain'] = env 'CHAIN' }, key = secret('account', { env = 'ACCOUNT' }),
    confirmations = 1, patience = '1s',
  }
  for number = 1, tonumber(env('COUNT', '1')) do
    step('pay ' .. number, function() chain:transfer { to = env 'TO', value = 1000 } end)
  end`;
let chainId = 7000;

/** Starts chains with the same ID and genesis block. Unless `hasInstanceId`, they look like nodes of a real chain. */
async function startChains(t, count, hasInstanceId) {
  const home = new Project(t);
  const argv = [anvil, '--port', '0', '--timestamp', '1700000000', '--chain-id', String(++chainId)];
  const chains = [];
  for (let index = 0; index < count; ++index) {
    const url = `http://${await home.serve(argv, ({ output }) => /Listening on (\S+)\n/.exec(output)?.[1])}`;
    await rpc(url, 'evm_mine', 1700000100 + index);
    chains.push({ url, sent: [], drops: false, count: async () => Number(await rpc(url, 'eth_getTransactionCount', SENDER, 'latest')) });
  }
  const gateway = createServer(async (request, response) => {
    let body = Buffer.concat(await request.toArray()).toString();
    const chain = chains[request.headers['x-chain']];
    const sent = [JSON.parse(body)].flat().filter((call) => call.method === 'eth_sendRawTransaction');
    chain.sent.push(...sent.map((call) => call.params[0]));
    if (sent.length > 0 && chain.drops) return;
    if (!hasInstanceId) body = body.replaceAll('hardhat_metadata', 'unknown_method');
    response.end(await (await fetch(chain.url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).text());
  });
  await new Promise((resolve) => gateway.listen(0, '127.0.0.1', resolve));
  home.defer(() => {
    gateway.close();
    gateway.closeAllConnections();
  });

  let receivers = 0;
  /** Returns a checkout on a host with this name, which reaches the chain with this index. */
  function host(name, role, index, env = {}) {
    const project = db.checkout(t, role, {
      RUNBOOK_PROJECT: `p${chainId}`, NODE: `http://127.0.0.1:${gateway.address().port}`, CHAIN: String(index), ACCOUNT,
      RUNBOOK_LEASE_DURATION: '2s', TO: `0x${String(++receivers).repeat(40)}`, ...env,
    });
    project.write('r.lua', RECIPE);
    project.launch = (...args) => project.start('unshare', '--uts', 'sh', '-ec', 'hostname "$0"; exec "$@"', name, runbook, ...args);
    project.runbook = (...args) => project.launch(...args).ended;
    project.paid = async () => Number(await rpc(chains[index].url, 'eth_getBalance', project.env.TO, 'latest'));
    return project;
  }
  return { chains, host };
}

/** Kills a run after it has signed a payment that the node never receives. Returns the run's ID. */
async function interruptPayment(project, chain) {
  const sentBefore = chain.sent.length;
  chain.drops = true;
  const engine = project.launch('run', 'r.lua');
  await waitUntil(() => chain.sent.length > sentBefore, { seconds: 30, process: engine });
  assert.ok(!engine.hasEnded, engine.output);
  engine.child.kill('SIGKILL');
  await engine.ended;
  chain.drops = false;
  return newestRun(db, project);
}

for (const hasInstanceId of [true, false]) {
  const kind = hasInstanceId ? 'with' : 'without';

  test(`colleagues on local chains ${kind} an instance ID leave each other's payments alone`, async (t) => {
    const { chains, host } = await startChains(t, 2, hasInstanceId);
    const [alice, bob] = [host('desk', 'alice', 0), host('laptop', 'bob', 1)];
    const run = await interruptPayment(alice, chains[0]);
    await exits(0, bob.runbook('run', 'r.lua', '--fresh'));
    assert.deepEqual([await chains[1].count(), chains[1].sent.length, await bob.paid()], [1, 1, 1000]);
    await exits(12, alice.runbook('resume', run), /RB1235.*older than the successful run/);
    await exits(0, alice.runbook('resume', run, '--accept-changes'));
    assert.deepEqual([await chains[0].count(), new Set(chains[0].sent).size, await alice.paid()], [1, 1, 1000]);
  });

  test(`on one chain ${kind} an instance ID, another host's payment keeps its nonce and is not sent`, async (t) => {
    const { chains: [chain], host } = await startChains(t, 1, hasInstanceId);
    const [alice, bob] = [host('desk', 'alice', 0), host('laptop', 'bob', 0, { RUNBOOK_PROJECT: `other${chainId}` })];
    const run = await interruptPayment(alice, chain);
    await exits(20, bob.runbook('run', 'r.lua'), /RB1014[^]*on desk[^]*may belong to another project/);
    assert.deepEqual([await chain.count(), chain.sent.length], [0, 1]);
    await exits(0, host('server', 'carol', 0).runbook('resume', run));
    await exits(0, bob.runbook('resume'));
    assert.deepEqual([await chain.count(), new Set(chain.sent).size, await alice.paid(), await bob.paid()], [2, 2, 1000, 1000]);
  });
}

test("a colleague's abandoned payment on another local chain is not voided", async (t) => {
  const { chains, host } = await startChains(t, 2, true);
  const [alice, bob] = [host('desk', 'alice', 0), host('laptop', 'bob', 1)];
  const run = await interruptPayment(alice, chains[0]);
  await alice.runbook('cancel', run, '--force');
  assert.equal(await db.sql(`SELECT state FROM runbook.nonce WHERE run = '${run}'`), '3');
  await exits(0, bob.runbook('run', 'r.lua'));
  const offered = /at most ([\d.]+ gwei)/;
  const [abandoned, paid] = await Promise.all([[alice, run], [bob, '@last']].map(async ([one, id]) => {
    return offered.exec((await one.runbook('show', id, 'pay 1')).output)[1];
  }));
  assert.deepEqual([chains[1].sent.length, await bob.paid(), paid], [1, 1000, abandoned]);
});

test('concurrent projects on three hosts never sign one nonce twice', async (t) => {
  const { chains: [chain], host } = await startChains(t, 1, false);
  const hosts = ['alice', 'bob', 'carol'].map((role) => host(`${role}-pc`, role, 0, { RUNBOOK_PROJECT: role, COUNT: '6' }));
  await Promise.all(hosts.map((one) => exits(0, one.runbook('run', 'r.lua'))));
  assert.deepEqual(await Promise.all(hosts.map((one) => one.paid())), [6000, 6000, 6000]);
  assert.deepEqual([await chain.count(), new Set(chain.sent).size], [18, 18]);
});

// This happens if the lease on the account expires during an outage, before its holder's intent is committed.
test('of two equal payments that were signed with one nonce, one is signed again', async (t) => {
  const { chains: [chain], host } = await startChains(t, 1, false);
  const alice = host('desk', 'alice', 0);
  const bob = host('laptop', 'bob', 0, { RUNBOOK_PROJECT: 'late', TO: alice.env.TO });
  const first = await interruptPayment(alice, chain);
  await db.sql(`CREATE TABLE delayed AS SELECT * FROM runbook.intent WHERE run = '${first}';
    DELETE FROM runbook.intent WHERE run = '${first}'; UPDATE runbook.lease SET expires = now()`);
  const second = await interruptPayment(bob, chain);
  await db.sql('INSERT INTO runbook.intent SELECT * FROM delayed');
  await rpc(chain.url, 'evm_setIntervalMining', 1);
  const outputs = await Promise.all([exits(0, alice.runbook('resume', first)), exits(0, bob.runbook('resume', second))]);
  for (const output of outputs) assert.match(output, /interrupted .* nonce 0,/);
  assert.deepEqual([await chain.count(), await alice.paid()], [2, 2000]);
});

test('a signed transaction that cannot be decrypted gives RB5010 only where its bytes are needed', async (t) => {
  const { chains: [chain], host } = await startChains(t, 1, true);
  const alice = host('desk', 'alice', 0);
  const run = await interruptPayment(alice, chain);
  const keyless = host('desk', 'carol', 0, { RUNBOOK_STATE_KEY: undefined });
  for (const command of [['status', run], ['show', run, 'pay 1'], ['report', run]]) {
    await exits(0, keyless.runbook(...command), /pay 1/);
  }
  await exits(50, keyless.runbook('resume', run), /RB5010[^]*is encrypted, and RUNBOOK_STATE_KEY is not set/);
  const stranger = host('desk', 'bob', 0, { RUNBOOK_PROJECT: 'stranger', RUNBOOK_STATE_KEY: '77'.repeat(32) });
  await exits(50, stranger.runbook('run', 'r.lua'), /RB5010[^]*lists only[^]*may belong to another project/);
  assert.deepEqual([await chain.count(), chain.sent.length], [0, 1]);

  await exits(0, host('desk', 'bob', 0).runbook('run', 'r.lua', '--fresh'));
  assert.deepEqual([await chain.count(), await alice.paid()], [2, 1000]);
  await exits(0, keyless.runbook('resume', run, '--accept-changes'));
  await exits(0, stranger.runbook('resume'));
  assert.deepEqual([await chain.count(), await alice.paid(), await stranger.paid()], [3, 1000, 1000]);
});
