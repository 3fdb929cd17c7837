// Transfers that the node signs (`account =`), against anvil.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { Project } from '../../support/project.mjs';
import { rpc, start } from '../../conformance/systems/eth.mjs';
import { listen } from '../../support/traps.mjs';

const SENDER = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
const PAYEE = `0x${'7'.repeat(40)}`;

/** Pays 1000 wei. `respond(url, parameter)` returns the response to `method`. */
async function pay(t, method, respond, options = '') {
  const project = new Project(t);
  const { url } = await start(project);
  const answer = async (request) => ({
    jsonrpc: '2.0',
    id: request.id,
    ...(request.method === method ? await respond(url, request.params[0]) : { result: await rpc(url, request.method, ...request.params) }),
  });
  const proxy = await listen(project, (_, body, response) => {
    const request = JSON.parse(body);
    const reply = Array.isArray(request) ? Promise.all(request.map(answer)) : answer(request);
    reply.then((value) => response.end(JSON.stringify(value)), () => response.destroy());
  });
  project.write('r.lua', `local chain = require('eth').chain { url = '${proxy}', account = '${SENDER}' }
    step('pay', function() chain:transfer { to = '${PAYEE}', value = 1000, ${options} } end)`);
  const ended = await project.runbook('run', 'r.lua', '--no-input');
  return { ...ended, paid: Number(await rpc(url, 'eth_getBalance', PAYEE, 'latest')) };
}

test('a transfer that was sped up by hand is not repeated', async (t) => {
  const { code, output, paid } = await pay(t, 'eth_sendRawTransaction', async (url, raw) => {
    await rpc(url, 'evm_setAutomine', false);
    const result = await rpc(url, 'eth_sendRawTransaction', raw);
    await rpc(url, 'eth_sendTransaction', { from: SENDER, to: PAYEE, value: '0x3e8', nonce: '0x0', gas: '0x10000', gasPrice: '0x1000000000' });
    await rpc(url, 'evm_mine');
    return { result };
  });
  assert.deepEqual({ code, paid }, { code: 11, paid: 1000 }, output);
});

for (const change of [{ value: '0x1' }, { from: '0x70997970C51812dc3A010C7d01b50e0d17dc79C8' }]) {
  test(`a transaction that the signer gave another "${Object.keys(change)}" is not sent`, async (t) => {
    const sign = async (url, transaction) => ({ result: await rpc(url, 'eth_signTransaction', { ...transaction, ...change }) });
    const { output, paid } = await pay(t, 'eth_signTransaction', sign);
    assert.match(output, /differs from the request/);
    assert.equal(paid, 0);
  });
}

test('a signature may take longer than request_timeout', async (t) => {
  const sign = async (url, transaction) => sleep(1500, { result: await rpc(url, 'eth_signTransaction', transaction) });
  const { output, paid } = await pay(t, 'eth_signTransaction', sign, `request_timeout = '1s'`);
  assert.equal(paid, 1000, output);
});

test('a legacy transaction passes that comparison', async (t) => {
  const { output, paid } = await pay(t, '', null, `fees = { gas_price = '5 gwei' }`);
  assert.equal(paid, 1000, output);
});

test('eth_sendTransaction is used if signing is unsupported, but not if it is declined', async (t) => {
  for (const [code, expected] of [[-32601, 1000], [4001, 0], [-32000, 0]]) {
    const { output, paid } = await pay(t, 'eth_signTransaction', () => ({ error: { code, message: 'no' } }));
    assert.equal(paid, expected, output);
  }
});
