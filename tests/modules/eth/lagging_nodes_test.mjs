// A run's view of the current state is never older than its newest receipt.
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { anvil } from '../../conformance/systems/eth.mjs';
import { startHostedEndpoint } from '../../support/hosted_endpoint.mjs';
import { ALICE, BOB, Chain, deploy, resultOf } from './deployments.mjs';

const COUNTER = `artifact = '${top}/tests/support/contracts/artifacts/Counter.json', args = { 0 }`;
const PAYEE = '0x00000000000000000000000000000000000000aa';
const PAY = `chain:transfer { to = '${PAYEE}', value = 7 }`;
const balanceAt = (url, options = '') =>
  `{ wei = tostring(require('eth').balance { '${PAYEE}', url = '${url}', ${options} }) }`;

const newChain = (t) => Chain.start(new Project(t, { PATH: `${dirname(anvil())}:${process.env.PATH}` }));

async function hosted(chain, options) {
  const endpoint = await startHostedEndpoint(chain.node, { hidesAnvil: true, ...options });
  chain.project.defer(endpoint.close);
  return endpoint;
}

/** Starts a replica that gets no new block until its catchUp() is called. */
const stalledReplica = (chain) => hosted(chain, { kind: 'balancer', share: 1, lagMs: 1e9 });

for (const kind of ['early_receipts', 'balancer']) {
  test(`every read sees the run's last transaction: ${kind}`, async (t) => {
    const chain = await newChain(t);
    const { url } = await hosted(chain, { kind, lagMs: 500, share: 0.5 });
    const before = `local counter = step('counter', function() return chain:deploy { name = 'Counter', ${COUNTER} } end).address
      local function round(n)
        local sent = chain:send { 'add(uint256)', { 1 }, to = counter }
        assert(chain:call { 'value() returns (uint256)', to = counter } == bigint(n), 'call')
        assert(bigint(chain:storage(counter, 0)) == bigint(n), 'storage')
        assert(chain:batch { { read = 'nonce', address = chain.sender } }[1] == n + 1, 'batch')
        assert(chain:receipt(sent.hash).block_hash == sent.block_hash, 'receipt')
        assert(chain:block().hash == sent.block_hash, 'latest block')
        assert(chain:block(sent.block).hash == sent.block_hash, 'numbered block')
        assert(chain:nonce(chain.sender, sent.block) == n + 1, 'numbered state')
        assert(#chain:logs { address = counter, from_block = 0 } == n, 'logs')
        return n
      end`;
    assert.deepEqual(await chain.run('{ sum = round(1) + round(2) + round(3) }', { url, before }), { sum: 6 });
    assert.equal(Number(await chain.rpc('eth_getTransactionCount', ALICE, 'latest')), 4);
  });
}

test('an early receipt is not returned, and is awaited', async (t) => {
  const chain = await newChain(t);
  const endpoint = await hosted(chain, { kind: 'early_receipts', lagMs: 1e9 });
  const hash = await chain.rpc('eth_sendTransaction', { from: BOB, to: PAYEE, value: '0x7' });
  await waitUntil(() => chain.rpc('eth_getTransactionReceipt', hash));
  assert.deepEqual(await chain.run(`{ absent = chain:receipt '${hash}' == nil }`, endpoint), { absent: true });
  await chain.fails(`chain:wait { '${hash}', timeout = '200ms' }`, /not mined/, endpoint);
});

for (const [source, code] of Object.entries({
  'a payment without a handle': (url) => `eth.transfer { url = '${url}', account = '${BOB}', to = '${PAYEE}', value = 7 }`,
  'a receipt that the run has read': (url, hash) => `eth.receipt { '${hash}', url = '${url}' }`,
  'a receipt that the run has awaited': (url, hash) => `eth.wait { '${hash}', url = '${url}' }`,
})) {
  test(`a later session does not read the state before ${source}`, async (t) => {
    const chain = await newChain(t);
    const replica = await stalledReplica(chain);
    let hash;
    if (source.includes('receipt')) {
      hash = await chain.rpc('eth_sendTransaction', { from: BOB, to: PAYEE, value: '0x7' });
      await waitUntil(() => chain.rpc('eth_getTransactionReceipt', hash));
    }
    chain.project.write('r.lua', `local eth = require 'eth'
      step('pay', function() ${code(chain.url, hash)} end)
      gate 'go'
      output { result = step('read', function() return ${balanceAt(chain.url, `patience = '1s'`)} end) }`);
    await chain.project.exits(10, 'run', 'r.lua', '--no-input');
    chain.node = replica.url;
    assert.match(await chain.project.exits(1, 'resume', '--approve', 'go'), /has been behind block 1 for 1.0s[^]*runbook resume/);
    await replica.catchUp();
    assert.equal(resultOf(await chain.project.runbook('resume')).wei, '7');
  });
}

test('another URL of the chain is awaited', async (t) => {
  const chain = await newChain(t);
  const replica = await stalledReplica(chain);
  const run = chain.begin(`${PAY} and ${balanceAt(replica.url)}`);
  await waitUntil(() => replica.requests.some(({ params }) => params[0] === '0x1'), { process: run });
  await replica.catchUp();
  assert.equal(resultOf(await run.ended).wei, '7');
});

test('a hosted fork is read as it is, with a warning', async (t) => {
  const chain = await newChain(t);
  const fork = await stalledReplica(chain);
  const ended = await chain.begin(`${PAY} and ${balanceAt(fork.url, `patience = '1s'`)}`).ended;
  assert.equal(resultOf(ended).wei, '0');
  assert.match(ended.output, /does not have block 1.*fork or it lags/s);
});

test('a reset by the run removes the bound', async (t) => {
  const chain = await newChain(t);
  const snapshot = await chain.rpc('evm_snapshot');
  const revert = `require('jsonrpc').call { '${chain.url}', 'evm_revert', params = { '${snapshot}' } }`;
  assert.deepEqual(await chain.run(`${PAY} and ${revert} and ${balanceAt(chain.url)}`), { wei: '0' });
});

test('a development chain that another program has shortened is read at once', async (t) => {
  const chain = await newChain(t);
  const snapshot = await chain.rpc('evm_snapshot');
  chain.project.write('r.lua', `step('pay', function()
      require('eth').transfer { url = '${chain.node}', account = '${BOB}', to = '${PAYEE}', value = 7 }
    end)
    gate 'go'
    output { result = step('read', function() return ${balanceAt(chain.node)} end) }`);
  await chain.project.exits(10, 'run', 'r.lua', '--no-input');
  await chain.rpc('evm_revert', snapshot);
  assert.equal(resultOf(await chain.project.runbook('resume', '--approve', 'go')).wei, '0');
});

test('a stale pending estimate does not make a transaction run out of gas', async (t) => {
  const chain = await newChain(t);
  const before = `local counter = step('counter', function() return chain:deploy { ${COUNTER} } end).address`;
  chain.overrides.eth_estimateGas = (transaction, block) =>
    transaction.to && block === 'pending' ? '0x5408' : chain.rpc('eth_estimateGas', transaction, block);
  const { status } = await chain.run(`chain:send { 'add(uint256)', { 1 }, to = counter }`, { before });
  assert.equal(status, 1);
});

test('a name is not deployed again after its code was wrongly reported as missing', async (t) => {
  const chain = await newChain(t);
  chain.overrides.eth_getCode = () => '0x';
  await chain.fails(deploy(), /RB1010/);
  chain.overrides = {};
  const { address } = resultOf(await chain.project.runbook('resume'));
  assert.deepEqual(await chain.contracts(), [address.toLowerCase()]);
});

test('top_up does not pay again if a replica lacks the payment of the previous run', async (t) => {
  const chain = await newChain(t);
  const replica = await stalledReplica(chain);
  const topUp = `chain:top_up { to = '${PAYEE}', target = 5000 }`;
  await chain.run(topUp);
  chain.node = replica.url;
  const run = chain.begin(topUp);
  await waitUntil(() => replica.requests.filter(({ method }) => method === 'eth_getTransactionCount').length > 4, { process: run });
  await replica.catchUp();
  assert.equal(resultOf(await run.ended).sent, false);
  assert.equal(Number(await chain.rpc('eth_getBalance', PAYEE, 'latest')), 5000);
});

test('top_up fails only while a lagging replica lacks a payment to its recipient', async (t) => {
  const chain = await newChain(t);
  await chain.rpc('evm_mine');
  const replica = await stalledReplica(chain);
  const topUp = (to, options = '') => `chain:top_up { to = '${to}', target = 5000, patience = '1s', ${options} }`;
  await chain.run(topUp(PAYEE));
  chain.node = replica.url;
  await chain.fails(topUp(PAYEE), /does not have the payment of run .*twice/s);
  for (const harmless of [topUp(BOB), topUp(PAYEE, 'below = 0')]) {
    const ended = await chain.begin(harmless).ended;
    assert.equal(resultOf(ended).sent, false);
    assert.doesNotMatch(ended.output, /warning/);
  }
  await replica.catchUp();
  assert.equal((await chain.run(topUp(PAYEE))).sent, false);
  assert.equal(Number(await chain.rpc('eth_getBalance', PAYEE, 'latest')), 5000);
});

test('top_up pays again on a chain that was created again from the same genesis block', async (t) => {
  const chain = await newChain(t);
  const snapshot = await chain.rpc('evm_snapshot');
  await chain.rpc('evm_mine');
  const topUp = `chain:top_up { to = '${PAYEE}', target = 5000 }`;
  await chain.run(topUp);
  await chain.rpc('evm_revert', snapshot);
  const ended = await chain.begin(topUp).ended;
  assert.equal(resultOf(ended).sent, true);
  assert.doesNotMatch(ended.output, /warning/);
});

test('a transfer on an earlier local chain does not stop top_up', async (t) => {
  const chain = await newChain(t);
  const snapshot = await chain.rpc('evm_snapshot');
  const node = await hosted(chain, { kind: 'balancer', share: 0, lagMs: 0 });
  const direct = chain.node;
  chain.node = node.url;
  await chain.run(PAY);
  chain.node = direct;
  await chain.rpc('evm_revert', snapshot);
  chain.node = node.url;
  const ended = await chain.begin(`chain:top_up { to = '${PAYEE}', target = 5000, patience = '1s' }`).ended;
  assert.equal(resultOf(ended).sent, true);
});

test('a local chain that was created again does not get the payments of the earlier one', async (t) => {
  const chain = await newChain(t);
  const pay = (value) => `chain:transfer { to = '${BOB}', value = ${value} }`;
  let snapshot = await chain.rpc('evm_snapshot');
  await chain.run(`${pay(1)} and ${PAY}`);
  for (let value = 2; value < 10; value++) { // the runs' random IDs order the payments of one nonce
    await chain.rpc('evm_revert', snapshot);
    snapshot = await chain.rpc('evm_snapshot');
    await chain.run(`${pay(value)} and ${pay(100)}`);
    assert.equal(Number(await chain.rpc('eth_getBalance', PAYEE, 'latest')), 0);
    assert.equal(Number(await chain.rpc('eth_getTransactionCount', ALICE, 'latest')), 2);
  }
});

test('a reused deployment raises the bound', async (t) => {
  const chain = await newChain(t);
  await chain.rpc('evm_mine');
  const replica = await stalledReplica(chain);
  const { address } = await chain.run(deploy());
  const before = `step('reuse', function() return chain:deployed 'Vault' end) gate 'go'`;
  const recipe = chain.recipe(`chain:code { '${address}', patience = '1s' }`, { before });
  await chain.project.exits(10, 'run', recipe, '--no-input');
  chain.node = replica.url;
  assert.match(await chain.project.exits(1, 'resume', '--approve', 'go'), /behind block 2/);
});

test('a lost payment is resent although the node no longer returns block 0', async (t) => {
  const chain = await newChain(t);
  const snapshot = await chain.rpc('evm_snapshot');
  const recipe = chain.recipe('{}', { before: `step('pay', function() return ${PAY} end) gate 'go'` });
  await chain.project.exits(10, 'run', recipe, '--no-input');
  await chain.rpc('evm_revert', snapshot);
  await chain.rpc('anvil_mine', 2);
  chain.overrides.eth_getHeaderByNumber = () => null;
  chain.overrides.eth_getBlockByNumber = (block, full) => block === '0x0' ? null : chain.rpc('eth_getBlockByNumber', block, full);
  await chain.project.exits(0, 'resume', '--approve', 'go');
  assert.equal(Number(await chain.rpc('eth_getBalance', PAYEE, 'latest')), 7);
});

test('a read waits for a block that the URL has just reported', async (t) => {
  const chain = await newChain(t);
  const replica = await stalledReplica(chain);
  await chain.rpc('evm_mine');
  const head = await chain.rpc('eth_getBlockByNumber', 'latest', false);
  chain.node = replica.url;
  chain.overrides.eth_getBlockByNumber = (block) => block === 'latest' ? head : null;
  const run = chain.begin(balanceAt(chain.url, 'block = chain:block().number'));
  await waitUntil(() => replica.requests.filter(({ method }) => method === 'eth_getBalance').length > 1, { process: run });
  await replica.catchUp();
  assert.equal(resultOf(await run.ended).wei, '0');
});
