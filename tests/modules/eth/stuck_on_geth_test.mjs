// Stuck transactions on the real geth, which prunes old state and enforces the calldata floor.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';

import { rpc } from '../../conformance/systems/eth.mjs';
import { freePort } from '../../support/ports.mjs';
import { cache } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { testFeeCaps } from './fee_caps.mjs';
import { ETHER, GWEI, SENDER, StuckProject, UNCLEAR, hex, pay, sendData } from './stuck_project.mjs';

/** Starts a geth that mines a block for each transaction or withdrawal, and funds the sender. */
async function startGeth(project, ...flags) {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const [from] = await project.serve([
    join(cache, 'bin/geth'), '--dev', '--datadir', project.path('geth'), '--gcmode', 'full', '--http', '--http.port', `${port}`,
    '--http.api', 'eth,dev', '--ipcdisable', '--port', '0', '--authrpc.port', '0', '--nodiscover', '--verbosity', '2',
    ...flags,
  ], () => rpc(url, 'eth_accounts').catch(() => false));
  await rpc(url, 'eth_sendTransaction', { from, to: SENDER, value: hex(10n * ETHER) });
  await waitUntil(async () => Number(await rpc(url, 'eth_getBalance', SENDER, 'latest')) > 0);
  return { url };
}

async function mine(project, blocks) {
  const head = async () => Number(await project.rpc('eth_blockNumber'));
  const last = await head() + blocks;
  await waitUntil(async () => {
    for (let count = 0; count < 20; count += 1) {
      await project.rpc('dev_addWithdrawal', { index: '0x0', validatorIndex: '0x0', address: `0x${'1'.repeat(40)}`, amount: '0x1' });
      await head();
    }
    return await head() >= last;
  });
}

// Its pool accepts any tip, but its blocks contain only transactions that pay 50 gwei.
testFeeCaps('geth', async (t, recipe) => {
  const project = await StuckProject.create(t, (one) => startGeth(one, '--dev.period', '1', '--miner.gasprice', `${50n * GWEI}`));
  project.recipe(...recipe);
  await project.interrupt();
  assert.equal(Number(await project.rpc('eth_getTransactionCount', SENDER, 'pending')), 1, 'the payment is in the pool');
  return project;
});

test('a cancel finishes after geth has pruned the state of its empty transfer', async (t) => {
  const project = await StuckProject.create(t, startGeth);
  project.recipe(pay(), `patience = '10m'`);
  project.reject = () => UNCLEAR;
  await project.interrupt();
  await project.until(() => project.sent.some((one) => one.isEmpty), 'cancel', '@last');
  project.reject = () => undefined;
  await project.rpc('eth_sendRawTransaction', project.sent.find((one) => one.isEmpty).raw);
  await waitUntil(async () => await project.nonce() === 1);
  await mine(project, 400);
  assert.equal(await project.rpc('eth_getBalance', SENDER, '0x2'), undefined, 'geth has pruned this state');

  await project.exits(0, 'cancel', '@last', '--timeout', '2m');
  assert.equal(await project.paid(), 0n);

  project.recipe(`step('read', function() return chain:balance { '${SENDER}', block = 2 } end)`, `patience = '10m'`);
  assert.match(await project.exits(1, 'run', 'r.lua', '--timeout', '2m'), /historical state \w+ is not available/);
});

test('geth refuses a gas limit below the calldata floor at once', async (t) => {
  const project = await StuckProject.create(t, startGeth);
  project.recipe(sendData(40000), `timeout = '20s'`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB1011.*insufficient gas for floor data gas cost/s);
  project.recipe(sendData(100000));
  await project.exits(0, 'resume');
  assert.deepEqual([await project.paid(), await project.nonce()], [7n, 1]);
});

test('an open transaction below the calldata floor is replaced on geth once its gas is corrected', async (t) => {
  const project = await StuckProject.create(t, startGeth);
  project.recipe(sendData(40000), `timeout = '1m'`);
  project.reject = () => UNCLEAR;
  await project.interrupt();
  project.reject = () => undefined;
  project.recipe(sendData(100000));
  await project.exits(0, 'resume');
  assert.deepEqual([await project.paid(), await project.nonce()], [7n, 1]);
});
