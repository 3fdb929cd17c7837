// The stand-in for Teranode against what is known of the real one; each test quotes that.
import { strict as assert } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { waitUntil } from '../../support/wait.mjs';
import { Node, install, startDependencies } from './node.mjs';

const services = [
  ...['blockchain', 'asset', 'subtreevalidation', 'blockvalidation', 'blockassembly', 'propagation'],
  ...['blockpersister', 'utxopersister', 'pruner', 'p2p', 'rpc'],
];

test('"Services blocked in IDLE never open ports"; "T11 answers HTTP 200 even when the body says 503"', async (t) => {
  const node = await Node.begin(t);
  const all = await node.start();
  assert.equal(await node.state(), 'IDLE');
  const waiting = ['P2P', 'Asset', 'SubtreeValidation', 'BlockValidation', 'Validator', 'Propagation'];
  const { answer, body, ill } = await waitUntil(async () => {
    const answer = await fetch(`http://127.0.0.1:${all.health}/health/readiness`);
    const body = await answer.json();
    const ill = body.services.filter(({ status }) => status === '503').map(({ service }) => service);
    return ill.length <= waiting.length && { answer, body, ill };
  }, { retryOn: Error });
  assert.deepEqual([answer.status, body.status], [200, '503']);
  assert.deepEqual(ill, waiting);
  await assert.rejects(node.asset('/api/v1/fsm/state'));
  assert.match(
    node.cli('setfsmstate', '--fsmstate', 'Running').out,
    /^Current FSM state: IDLE , target FSM state: Running , sending event: RUN\nFSM state set to: RUNNING\n$/,
  );
  await all.isWell();
  assert.deepEqual(await (await node.asset('/api/v1/fsm/state')).json(), { state: 'RUNNING', state_value: 1 });
  const send = (event) => node.asset('/api/v1/fsm/state', { method: 'POST', body: JSON.stringify({ event }) });
  assert.deepEqual([(await send('FLY')).status, (await send('RUN')).status], [400, 500]);
  assert.equal((await (await send('STOP')).json()).state, 'IDLE');
  const refused = node.cli('setfsmstate', '--fsmstate', 'flying');
  assert.equal(refused.code, 1);
  assert.match(refused.error, /Accepted FSM States: idle, running, catchingblocks, legacysyncing/);
  assert.equal(node.cli('setfsmstate', '--fsmstate=catchingblocks').code, 1);
});

test('"Flag -NAME=1, compared letter by letter; -all=0 turns off the rest"; "No service at all: usage"', async (t) => {
  const node = await Node.begin(t);
  const one = await node.start(['Blockchain']);
  assert.equal((await one.ended).code, 0);
  assert.match(one.stdout, /^usage: /);
  await node.start(['blockchain']);
  assert.equal(await node.state(), 'IDLE');
  // In docker.m a flag is needed, except for rpc.
  const container = { SETTINGS_CONTEXT: 'docker.m', standin_here: 'localhost', blockchain_grpcAddress: 'localhost:1' };
  const rpc = await node.start([], container);
  await waitUntil(() => rpc.feels(), { retryOn: Error });
  const { services: running } = await (await fetch(`http://127.0.0.1:${rpc.health}/health`)).json();
  assert.deepEqual(running.map(({ service }) => service), ['RPC']);
  const impatient = await node.start([], { ...container, standin_patience: 1 });
  await impatient.ended;
  assert.match(impatient.stdout, /no answer from localhost:1/);
});

test('JSON-RPC: "Wrong: 401", "More than rpc_max_clients (3) at once: 503", "Cached 10 s"', async (t) => {
  const node = await Node.begin(t, { local_test_start_from_state: 'RUNNING' });
  const slow = await node.start([], { standin_rpc_takes: 600_000 });
  await slow.isWell();
  const ask = JSON.stringify({ method: 'getbestblockhash' });
  assert.equal((await node.post(ask, 'bitcoin:wrong')).status, 401);
  const answers = [1, 2, 3, 4].map(() => node.post(ask).then(({ status }) => status, () => 'held'));
  await Promise.race(answers);
  await slow.kill();
  assert.deepEqual((await Promise.all(answers)).sort(), [503, 'held', 'held', 'held']);
  await (await node.start()).isWell();
  assert.equal((await node.rpc('getblockchaininfo')).blocks, 0);
  assert.equal(await node.rpc('getblockhash', 0), '0f9188f13cb7b2c71f2a335e3a4fc328bf5beb436012afca590b1a11466e2206');
  const cached = await node.rpc('getbestblockhash');
  assert.deepEqual(await node.rpc('generate', 2), [await node.rpc('getblockhash', 1), await node.rpc('getblockhash', 2)]);
  assert.equal(await node.rpc('getbestblockhash'), cached);
  assert.equal((await node.rpc('getblockchaininfo')).blocks, 0);
  assert.equal(await node.height(), 2);
  await assert.rejects(node.rpc('generate', 0));
  await assert.rejects(node.rpc('getblockcount'), { code: -1 });
  await assert.rejects(node.rpc('getnothing'), { code: -32601 });

  const { id, height, nBits } = await node.rpc('getminingcandidate');
  assert.deepEqual([height, nBits], [3, '207fffff']);
  // Every second nonce is good enough for a chain for tests.
  const submit = (nonce) =>
    node.rpc('submitminingsolution', { id, nonce, coinbase: 'c0ffee' }).catch(({ message }) => {
      assert.match(message, /above the target/);
    });
  let nonce = 0;
  while (!(await submit(nonce))) nonce++;
  assert.equal(await node.height(), 3);
});

test('"A stored state wins at restart"; "Switching network requires wiping data"', async (t) => {
  const node = await Node.begin(t);
  const first = await node.start();
  await node.state();
  node.cli('setfsmstate', '--fsmstate', 'running');
  await first.isWell();
  await node.rpc('generate', 5);
  await first.kill();
  const second = await node.start();
  assert.equal(await node.state(), 'RUNNING');
  await second.isWell();
  assert.equal(await node.height(), 5);
  assert.equal((await second.kill('SIGTERM')).code, 0);
  const third = await node.start([], { network: 'testnet' });
  assert.equal((await third.ended).code, 1);
  assert.match(third.stdout, /the store has the blocks of regtest, the setting network is testnet/);
});

/// Three miners; `peers[i]` are the numbers of those that miner i + 1 has in its settings.
async function miners(t, peers, settings = {}) {
  const nodes = [];
  for (const number of [1, 2, 3]) {
    nodes.push(
      await Node.begin(t, { clientName: `miner${number}`, p2p_allow_private_ips: true, listen_mode: 'full', ...settings }),
    );
  }
  const ids = [];
  for (const node of nodes) {
    const alone = await node.start(['blockchain', 'p2p', 'blockvalidation'], { local_test_start_from_state: 'RUNNING' });
    ids.push(await waitUntil(() => /peer ID: (\w+)/.exec(alone.stdout)?.[1], { process: alone }));
    await alone.kill();
  }
  for (const [index, node] of nodes.entries()) {
    const address = (number) => `/ip4/127.0.0.1/tcp/${nodes[number - 1].ports.P2P_PORT}/p2p/${ids[number - 1]}`;
    node.set({
      p2p_advertise_addresses: `/ip4/127.0.0.1/tcp/${node.ports.P2P_PORT}`,
      p2p_bootstrap_peers: peers[index].map(address).join(' | ') || 'none',
    });
    node.process = await node.start();
  }
  for (const node of nodes) await node.process.isWell();
  return nodes;
}

test('Blocks reach only the peers in the settings, and are "fetched by HTTP from the announcer"', async (t) => {
  const [one, two, three] = await miners(t, [[2], [], []]);
  await one.rpc('generate', 3);
  await waitUntil(async () => (await two.height()) === 3 && (await two.state()) === 'RUNNING', { retryOn: Error });
  await two.rpc('generate', 1);
  await waitUntil(async () => (await one.height()) === 4, { retryOn: Error });
  assert.equal(await one.rpc('getbestblockhash'), await two.rpc('getbestblockhash'));
  assert.equal((await one.rpc('getpeerinfo')).length, 1);
  assert.equal(await three.height(), 0);
  // Its asset service cannot be reached there, so that nobody gets its blocks.
  await two.process.kill();
  two.process = await two.start([], { asset_httpPublicAddress: 'http://127.0.0.1:1/api/v1' });
  await two.process.isWell();
  await two.rpc('generate', 1);
  await waitUntil(() => /dial tcp 127.0.0.1:1: Connection refused/.test(one.process.stdout), { process: one.process });
  assert.equal(await one.height(), 4);
});

test('"crash-loop until blockchain answers", and nothing starts without its database, namespace or broker', async (t) => {
  const { settings, database } = await startDependencies(t);
  const node = await Node.begin(t, { ...settings, blockchain_store: database(1) });
  const fails = async (name, reason, env) => {
    const one = await node.start([name], env);
    assert.equal((await one.ended).code, 1);
    assert.match(one.stdout, reason);
  };
  await fails('blockchain', /password authentication failed for user "miner1"/, {
    blockchain_store: database(1).replace('secret', 'wrong'),
  });
  await fails('blockchain', /database "teranode2" does not exist/, {
    blockchain_store: database(1).replace('teranode1', 'teranode2'),
  });
  await fails('blockchain', /Connection refused/, { KAFKA_HOSTS: '127.0.0.1:1' });
  await fails('blockassembly', /namespace other not found/, {
    utxostore: settings['utxostore.dev'].replace('utxo-store', 'other'),
  });
  await (await node.start(['blockchain'])).isWell();
});

test('The services of three miners run as processes of their own, and find each other', async (t) => {
  const { settings, database } = await startDependencies(t);
  const nodes = [];
  const began = Date.now();
  for (const number of [1, 2, 3]) {
    const own = { clientName: `miner${number}`, blockchain_store: database(number), KAFKA_BLOCKS: `blocks-${number}` };
    const node = await Node.begin(t, { ...settings, ...own });
    nodes.push(node);
    node.processes = [];
    for (const name of services) node.processes.push(await node.start([name]));
  }
  for (const node of nodes) {
    await node.state();
    node.cli('setfsmstate', '--fsmstate', 'running');
  }
  for (const one of nodes.flatMap(({ processes }) => processes)) await one.isWell();
  t.diagnostic(`33 processes are healthy after ${Date.now() - began} ms`);
  await nodes[2].rpc('generate', 1);
  assert.deepEqual([await nodes[0].height(), await nodes[2].height()], [0, 1]);
});

test('The state machines of v0.15, v0.16 and what comes after', async (t) => {
  const node = await Node.begin(t);
  const begin = async (version, env = {}) => {
    const blockchain_store = `sqlite:///${version}${env.SETTINGS_CONTEXT ?? ''}`;
    install(node.folder, `standin_version=${version}`);
    const one = await node.start(['blockchain'], { standin_here: 'localhost', blockchain_store, ...env });
    const set = (state) => {
      const { code, out, error } = node.cli('setfsmstate', '--fsmstate', state);
      return code === 0 ? /set to: (\w+)/.exec(out)[1] : error.trim();
    };
    return { state: await node.state(), set, end: one.kill };
  };
  const old = await begin('v0.15.0');
  assert.equal(old.state, 'IDLE');
  assert.deepEqual(['running', 'catchingblocks'].map(old.set), ['RUNNING', 'CATCHINGBLOCKS']);
  assert.match(old.set('idle'), /event STOP inappropriate in current state CATCHINGBLOCKS/);
  await old.end();
  const next = await begin('v0.16.0');
  assert.equal(next.state, 'CATCHINGBLOCKS');
  assert.deepEqual(['running', 'idle'].map(next.set), ['RUNNING', 'IDLE']);
  await next.end();
  const last = await begin('main');
  assert.equal(last.state, 'CATCHINGBLOCKS');
  await last.end();
  // "RUN is refused while the tip is below the highest checkpoint. There, leave IDLE by catchingblocks."
  const env = { SETTINGS_CONTEXT: 'docker.m', KAFKA_SCHEMA: 'memory', network: 'mainnet' };
  const container = await begin('main', env);
  assert.equal(container.state, 'IDLE');
  assert.match(container.set('running'), /below the highest checkpoint/);
  assert.equal(container.set('catchingblocks'), 'CATCHINGBLOCKS');
});

test('A public network brings blocks, and "the node goes to RUNNING by itself"; a seed brings them at once', async (t) => {
  const node = await Node.begin(t, { 'network.dev': 'mainnet', standin_network_height: 20 });
  const one = await node.start();
  await node.state();
  node.cli('setfsmstate', '--fsmstate', 'legacysyncing');
  await waitUntil(async () => (await node.state()) === 'RUNNING', { process: one });
  await one.isWell();
  assert.ok((await node.height()) >= 20);
  await assert.rejects(node.rpc('generate', 1));
  assert.equal((await node.rpc('getpeerinfo'))[0].currentheight, 20);
  await one.kill();

  node.set({ blockchain_store: 'sqlite:///seeded' });
  const hash = node.cli('bitcointoutxoset', '-bitcoinDir=.', '-outputDir=seed').out.trim();
  const empty = await node.start(['blockchain']);
  await node.state();
  await empty.kill();
  const seeds = (name, ...options) => {
    const { code, out } = node.cli('seeder', '-inputDir', 'seed', '-hash', name, ...options);
    return [code, ...out.matchAll(/(?:Finished|Failed).*/g)].join();
  };
  assert.equal(seeds('beef'), '1');
  writeFileSync(join(node.folder, 'seed/beef.utxo-set'), 'no hash\n');
  const failed = 'Failed to process UTXOs: failed to read UTXO set header';
  assert.equal(seeds('beef', '-skipHeaders'), `0,${failed}`);
  assert.equal(seeds(hash), '0,Finished processing headers,Finished processing UTXOs');
  assert.equal(seeds(hash, '-skipUTXOs'), '0,Failed to process headers: failed to add block: it exists');
  await (await node.start(['blockchain', 'rpc'])).isWell();
  assert.equal(await node.height(), 20);
});

test('What the stand-in is told to do wrong', async (t) => {
  const node = await Node.begin(t, {
    'utxostore.dev': 'null:///',
    standin_never_healthy: 'pruner',
    standin_dies_after: 'asset 1, p2p 60',
    standin_starts_after: 'rpc 1',
    standin_height_stops_at: 2,
    local_test_start_from_state: 'RUNNING',
  });
  await (await node.start(['blockchain', 'blockassembly'])).isWell();
  const pruner = await node.start(['pruner']);
  await (await node.start(['rpc'])).isWell();
  assert.equal((await (await node.start(['asset'])).ended).code, 2);
  assert.equal(await waitUntil(pruner.feels, { retryOn: Error }), '503');
  node.set({ standin_never_healthy: '' });
  await pruner.isWell();
  await waitUntil(() => node.rpc('generate', 2).then(() => true), { retryOn: Error });
  await assert.rejects(node.rpc('generate', 1), /told to stop at height 2/);
});

test('invalid peer settings end the process with status 0, after it has logged its secrets', async (t) => {
  const node = await Node.begin(t);
  for (const [env, error] of [
    [{ p2p_share_private_addresses: 'true' }, /ERROR .* invalid announce address localhost/],
    [{ p2p_bootstrap_peers: '' }, /ERROR .* public IPFS servers/],
  ]) {
    const started = await node.start([], { ...env, rpc_pass: 'hunter2' });
    assert.equal((await started.ended).code, 0);
    assert.match(started.stdout, error);
    assert.match(started.stdout, /^rpc_pass\[ENV\]=hunter2$/m);
  }
});
