// Checks that the proxy has the faults that other tests rely on.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from './project.mjs';
import { waitUntil } from './wait.mjs';
import { rpc, start } from '../conformance/systems/eth.mjs';
import { startHostedEndpoint } from './hosted_endpoint.mjs';

const SENDER = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
const HOUR = 3_600_000;

/** Starts an endpoint, and then creates a contract that emits a log, in block 1. `ask` sends its calls as one batch. */
async function afterDeployment(t, options) {
  const project = new Project(t);
  const { url: node } = await start(project);
  const endpoint = await startHostedEndpoint(node, options);
  project.defer(endpoint.close);
  const hash = await rpc(node, 'eth_sendTransaction', { from: SENDER, data: '0x60006000a060016000f3' });
  const receipt = await waitUntil(() => rpc(node, 'eth_getTransactionReceipt', hash));
  const ask = async (...calls) => {
    const body = JSON.stringify(calls.map(([method, ...params], id) => ({ jsonrpc: '2.0', id, method, params })));
    const responses = await (await fetch(endpoint.url, { method: 'POST', body })).json();
    return responses.map(({ result, error }) => error?.message ?? result);
  };
  return { node, endpoint, ask, hash, address: receipt.contractAddress, blockHash: receipt.blockHash };
}

test('a replica is consistently old until it catches up', async (t) => {
  const { endpoint, ask, hash, address, blockHash } = await afterDeployment(t, { kind: 'balancer', share: 1, lagMs: HOUR });
  const cases = [
    [['eth_blockNumber'], '0x0'],
    [['eth_getCode', address, 'latest'], '0x'],
    [['eth_getCode', address, '0x1'], 'header not found'],
    [['eth_getCode', address, { blockHash }], 'header not found'],
    [['eth_getTransactionCount', SENDER, 'pending'], '0x0'],
    [['eth_getTransactionReceipt', hash], null],
    [['eth_getTransactionByHash', hash], null],
    [['eth_getBlockByNumber', '0x1', false], null],
    [['eth_getBlockByHash', blockHash, false], null],
    [['eth_getLogs', { fromBlock: '0x0', toBlock: '0x1' }], []],
  ];
  const calls = cases.map(([call]) => call);
  assert.deepEqual(await ask(...calls), cases.map(([, old]) => old));
  assert.deepEqual(endpoint.requests.map(({ method, params }) => [method, ...params]), calls);
  await endpoint.catchUp();
  (await ask(...calls)).forEach((answer, index) => assert.notDeepEqual(answer, cases[index][1]));
});

test('the seed decides which requests reach the replica', async (t) => {
  const heads = async (seed) => {
    const { ask } = await afterDeployment(t, { kind: 'balancer', lagMs: HOUR, seed });
    const seen = [];
    while (seen.length < 20) seen.push(Number(await ask(['eth_blockNumber'])));
    return seen.join('');
  };
  assert.equal(await heads(1), await heads(1));
  assert.notEqual(await heads(1), await heads(2));
});

test('a test can send the next requests to the replica', async (t) => {
  const { endpoint, ask } = await afterDeployment(t, { kind: 'balancer', share: 0, lagMs: HOUR });
  endpoint.toReplica(1);
  assert.deepEqual([await ask(['eth_blockNumber']), await ask(['eth_blockNumber'])], [['0x0'], ['0x1']]);
});

test('a receipt precedes its block, and only some pending reads include it', async (t) => {
  const { ask, hash, address } = await afterDeployment(t, { kind: 'early_receipts', lagMs: HOUR });
  const [receipt, ...state] = await ask(['eth_getTransactionReceipt', hash], ['eth_getCode', address, 'pending'],
    ['eth_getCode', address, '0x1'], ['eth_getTransactionCount', SENDER, 'latest'], ['eth_getTransactionCount', SENDER, 'pending']);
  assert.deepEqual([receipt.blockNumber, receipt.blockHash, receipt.logs[0].blockHash].map(Number), [1, 0, 0]);
  assert.deepEqual(state, ['0x', 'header not found', '0x0', '0x1']);
});

test('an early receipt can have a provisional block hash, and an unknown block can give null', async (t) => {
  const { ask, hash, address, blockHash } = await afterDeployment(t, { kind: 'early_receipts', lagMs: HOUR, earlyHash: 'provisional', client: 'besu' });
  const [receipt, code] = await ask(['eth_getTransactionReceipt', hash], ['eth_getCode', address, '0x1']);
  assert.ok(Number(receipt.blockHash) > 0 && receipt.blockHash !== blockHash);
  assert.equal(code, null);
});

test('a block stays hidden from a slow client for several requests, and then appears', async (t) => {
  const { ask } = await afterDeployment(t, { kind: 'early_receipts', lagMs: 0.001 });
  for (let request = 0; request < 5; request += 1) assert.deepEqual(await ask(['eth_blockNumber']), ['0x0']);
  await waitUntil(async () => Number(await ask(['eth_blockNumber'])) === 1);
});

test('a pruned node keeps old receipts, but only recent state', async (t) => {
  const { node, ask, hash, address } = await afterDeployment(t, { kind: 'pruned', hidesAnvil: true });
  await rpc(node, 'anvil_mine', 129);
  const [old, recent, receipt, metadata] = await ask(['eth_getCode', address, '0x1'], ['eth_getCode', address, '0x2'],
    ['eth_getTransactionReceipt', hash], ['hardhat_metadata']);
  assert.match(old, /^missing trie node/);
  assert.deepEqual([recent, receipt.blockNumber], ['0x00', '0x1']);
  assert.match(metadata, /does not exist/);
});
