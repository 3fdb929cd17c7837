// Kills and gateway errors at seeded points of real Hardhat calls. Every transaction is sent once, or the run asks.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Random, seed } from '../../support/random.mjs';
import { CALLS, GatewayProject, UNKNOWN } from './gateway_project.mjs';

const SUBJECTS = [[2, 'run'], [3, 'run'], [2, 'deploy'], [2, 'ignition_deploy'], [3, 'ignition_deploy']];
const CASES = Number(process.env.RUNBOOK_SHARE ?? 100);

/** Returns the start of each mined transaction's data, which tells the three of a call apart. */
async function minedData(project) {
  const all = [];
  for (let number = Number(await project.rpc('eth_blockNumber')); number > 0; number -= 1) {
    const block = await project.rpc('eth_getBlockByNumber', `0x${number.toString(16)}`, true);
    all.push(...block.transactions.map(({ input }) => input.slice(0, 12)));
  }
  return all;
}

function declareCase(parent, index) {
  const random = new Random(seed, index);
  const [version, call] = SUBJECTS[index % SUBJECTS.length];
  const fault = random.pick('kill', 'kill', 'kill', 502, 504, 'drop');
  const method = random.pick('sendRawTransaction', 'sendRawTransaction', 'getTransactionReceipt', 'estimateGas');
  const [nth, when] = [random.pick(1, 2, 3), random.pick('before', 'after', 'after')];

  return parent.test(`${index}: Hardhat ${version} ${call}, ${fault} ${when} ${method} ${nth}`, async (t) => {
    const project = await GatewayProject.create(t, version, CALLS[call]);
    project.fail(new RegExp(method), nth, fault, (forward) => when === 'after' && forward());
    let { code, output } = await project.continue();
    assert.ok(project.hasFailed, output);
    if (code !== 0) ({ code, output } = await project.continue());
    const mined = await minedData(project);
    assert.deepEqual(mined, [...new Set(mined)], output);
    const wasNeverSent = method === 'sendRawTransaction' && when === 'before';
    if (code === 0) assert.deepEqual(await project.totals(), { sent: 3, paid: 3 }, output);
    else assert.ok(code === UNKNOWN && (call !== 'ignition_deploy' || wasNeverSent), output);
    t.diagnostic(`${call} ${code === 0 ? 'finished' : 'asked'}`);
  });
}

test('no transaction is sent twice', { concurrency: 3 }, async (t) => {
  await Promise.all(Array.from({ length: CASES }, (_, index) => declareCase(t, index)));
});
